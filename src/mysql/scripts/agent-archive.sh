# shellcheck shell=bash disable=SC2034
# The primary calls the archiver when it has executed something since the last success: while nobody writes, nobody is woken.
# Any member also calls when it will soon have to purge. Success means that all is archived that the group had executed, so a secondary learns it too.
# Publishes `archive`: `late` while a write has been waiting too long. For other jobs, `archived_log`: the binary logs with lower numbers are archived.
ARCHIVE_EVERY=${ARCHIVE_EVERY:-45} # seconds from one call to the next, at least
ARCHIVE_TIME=60                    # seconds that the archiver may take to answer: it does its work first
ARCHIVE_LATE=${ARCHIVE_LATE:-180}  # seconds without success until the operator is told
archive_pid='' offered='' archived='' next_call=0 call_pause=$ARCHIVE_EVERY behind_since='' archive_late=''
call_kind='' offered_log=0 archived_log=0 next_early_call=0 early_pause=1

trigger_archive() {
  # outside the group its logs may be replaced, and an archiver that is turned off answers with success
  [[ -s $CONFIG/archive-url && ($state = ONLINE || $state = RECOVERING) ]] || offered_log=0 archived_log=0 archive_wanted=0
  [ -z "$behind_since" ] || [ $((SECONDS - behind_since)) -lt "$ARCHIVE_LATE" ] || archive_late=late
  publish archive "$archive_late" news
  reap archive_pid || return
  case $code in
    '') ;;
    0) archived=$offered archived_log=$offered_log early_pause=1 call_pause=$ARCHIVE_EVERY behind_since='' archive_late='' ;;
    2) call_pause=$ARCHIVE_EVERY ;; # it is still at work
    *) next_early_call=$((SECONDS + early_pause)); double early_pause
      # an early call must not put off the scheduled one, which notices that the archive is late
      [ "$call_kind" = early ] || { next_call=$((SECONDS + call_pause)); double call_pause; } ;;
  esac
  call_on_schedule
  [ -n "$archive_pid" ] || [ "$archive_wanted" -le "$archived_log" ] || [ "$SECONDS" -lt "$next_early_call" ] || call_archiver early
}
call_on_schedule() {
  local url=''
  [ "$tick" = 0 ] || return
  # a new primary waits a moment, so that the archive takes no CPU from the failover
  [ "$state $role" = 'ONLINE PRIMARY' ] || { next_call=$((SECONDS + REPEAT)) behind_since='' archive_late=''; return; }
  [ "$SECONDS" -ge "$next_call" ] || return
  { read -r url <"$CONFIG/archive-url"; } 2>/dev/null
  [ -n "$url" ] || { behind_since='' archive_late=''; return; }
  next_call=$((SECONDS + ARCHIVE_EVERY))
  ask 'SELECT @@global.gtid_executed;' && [ "$row" != "$archived" ] || return
  offered=$row behind_since=${behind_since:-$SECONDS}
  call_archiver scheduled
}
call_archiver() {
  call_kind=$1 offered_log=$newest_log
  (post archive-url "$ARCHIVE_TIME" || exit 1; [ "$status" != 202 ] || exit 2) >/dev/null 2>&1 & archive_pid=$!
}
