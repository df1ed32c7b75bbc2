# shellcheck shell=bash disable=SC2034
# The primary calls the archiver when it has executed something since the last success: while nobody writes, nobody is woken.
# For other jobs: `archive_late`.
ARCHIVE_EVERY=${ARCHIVE_EVERY:-45} # seconds from one call to the next, at least
ARCHIVE_TIME=60                    # seconds that the archiver may take to answer: it does its work first
ARCHIVE_LATE=${ARCHIVE_LATE:-600}  # seconds without success until the operator is told
archive_pid='' offered='' archived='' next_call=0 call_pause=$ARCHIVE_EVERY behind_since='' archive_late=''

trigger_archive() {
  local url=''
  reap archive_pid || return
  case $code in
    '') ;;
    0) archived=$offered call_pause=$ARCHIVE_EVERY behind_since='' archive_late='' ;;
    2) call_pause=$ARCHIVE_EVERY ;; # it is still at work
    *) next_call=$((SECONDS + call_pause)); double call_pause ;;
  esac
  [ "$tick" = 0 ] || return
  # a new primary waits a moment, so that the archive takes no CPU from the failover
  [ "$state $role" = 'ONLINE PRIMARY' ] || { next_call=$((SECONDS + REPEAT)) behind_since='' archive_late=''; return; }
  [ "$SECONDS" -ge "$next_call" ] || return
  { read -r url <"$CONFIG/archive-url"; } 2>/dev/null
  [ -n "$url" ] || { behind_since='' archive_late=''; return; }
  next_call=$((SECONDS + ARCHIVE_EVERY))
  ask 'SELECT @@global.gtid_executed;' && [ "$row" != "$archived" ] || return
  offered=$row behind_since=${behind_since:-$SECONDS}
  [ $((SECONDS - behind_since)) -lt "$ARCHIVE_LATE" ] || archive_late=late
  (post archive-url "$ARCHIVE_TIME" || exit 1; [ "$status" != 202 ] || exit 2) >/dev/null 2>&1 & archive_pid=$!
}
