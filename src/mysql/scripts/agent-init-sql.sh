# shellcheck shell=bash
# Has the primary run init-sql.sh until there is nothing left to do, and publishes its last line as `init_sql`.
init_sql_pid='' init_sql_at=0 init_sql_pause=0

run_init_sql() {
  local line last=''
  [ -n "${INIT_SQL_KIND:-}" ] || return
  case ${published[init_sql]-} in completed | skipped) return ;; esac
  if [ "$role" = SECONDARY ] && [ -e "$NEW_DATA" ] && [ ! -s "$NEW_DATA" ]; then echo joined >"$NEW_DATA"; fi
  if [ -n "$init_sql_pid" ]; then
    if reap init_sql_pid; then init_sql_at=$((SECONDS + init_sql_pause)) init_sql_pause=$((init_sql_pause + (init_sql_pause < REPEAT))); fi
    while read -r line; do last=$line; done <"$RUN/init-sql-result"
    [ -z "$last" ] || [ "$last" = "${published[init_sql]-}" ] || { say "spec.initSql: $last"; publish init_sql "$last" news; }
  elif [ "$state $role" != 'ONLINE PRIMARY' ]; then
    publish init_sql ''
    init_sql_at=0 init_sql_pause=0
  elif [ "$SECONDS" -ge "$init_sql_at" ]; then
    : >"$RUN/init-sql-result"
    bash "$SCRIPTS/init-sql.sh" >>"$RUN/init-sql-result" & init_sql_pid=$!
  fi
}
