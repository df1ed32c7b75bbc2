# shellcheck shell=bash
# A server whose init_file ended at an error is offline and writable: make it read-only, then online.
leave_offline_mode() {
  [ "$state" != DOWN ] && [ -e "$RUN/accounts.sql" ] || return
  {
    [ "$state" != OFFLINE ] || echo 'SET GLOBAL super_read_only = @@global.super_read_only OR @@global.offline_mode;' >&9
    echo 'SET GLOBAL offline_mode = OFF;' >&9
  } 2>/dev/null
  rm -f "$RUN/accounts.sql"
}
