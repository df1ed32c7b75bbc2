# shellcheck shell=bash
# Asks mysqld how this member is, and writes it down for probe.sh and stop.sh.
state_query="SELECT IFNULL(MAX(IF(MEMBER_ID = @@server_uuid, MEMBER_STATE, NULL)), 'OFFLINE'), $(own_role),"
state_query+=" IFNULL(SUM(MEMBER_STATE = 'UNREACHABLE'), 0), COUNT(*), $IS_STANDALONE FROM performance_schema.replication_group_members;"

poll_state() {
  ask "$state_query" || row='DOWN - 0 0'
  # shellcheck disable=SC2086
  set -- $row; state=$1 role=$2 unreachable=$3 total=$4 standalone=''
  # shellcheck disable=SC2034
  [ "$state ${5:-}" != 'OFFLINE 1' ] || state=ONLINE role=PRIMARY total=1 standalone=yes
}
write_probe_state() { # overwrites in place: a reader never finds the file empty, and no `mv` is started
  printf '%(%s)T %-40s\n' -1 "$state $role $unreachable $total" 1<>"$STATE"
}

# Until the next tick. While clients write to a group, or an election is near, a new role must not wait that long: then the cheapest sign of it is
# polled in between. At rest that would double the member's CPU time
ALERT_SECONDS=${ALERT_SECONDS:-15} # after the last write
seen_gtids='' seen_read_only='' alert_until=0
await_tick() {
  local polls
  if [ "$state" != ONLINE ] || [ "$total" -le 1 ]; then pause "$TICK_SECONDS"; return; fi
  if [ "$tick" = 0 ] && ask 'SELECT CRC32(@@global.gtid_executed);' && [ "$row" != "$seen_gtids" ]; then seen_gtids=$row alert_until=$((SECONDS + ALERT_SECONDS)); fi
  if [ "$unreachable" = 0 ] && [ "$SECONDS" -ge "$alert_until" ]; then pause "$TICK_SECONDS"; return; fi
  local until=$((SECONDS + 2)) # a slow server must not age the probe's state
  for ((polls = 0; polls < 13 && SECONDS < until; polls++)); do
    pause 0.05
    ((SECONDS >= demoted_until || polls % 4 != 3)) || close_refused_writers
    ask 'SELECT @@global.super_read_only;' || return
    [ "$row" = "$seen_read_only" ] || { seen_read_only=$row; return; }
  done
}
