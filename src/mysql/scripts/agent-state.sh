# shellcheck shell=bash
# Asks mysqld how this member is, and writes it down for probe.sh and stop.sh.
state_query="SELECT IFNULL(MAX(IF(MEMBER_ID = @@server_uuid, MEMBER_STATE, NULL)), 'OFFLINE'), $(own_role),"
state_query+=" IFNULL(SUM(MEMBER_STATE = 'UNREACHABLE'), 0), COUNT(*) FROM performance_schema.replication_group_members;"

poll_state() {
  ask "$state_query" || row='DOWN - 0 0'
  # shellcheck disable=SC2086
  set -- $row; state=$1 role=$2 unreachable=$3 total=$4
}
write_probe_state() { # overwrites in place: a reader never finds the file empty, and no `mv` is started
  printf '%(%s)T %-40s\n' -1 "$state $role $unreachable $total" 1<>"$STATE"
}
