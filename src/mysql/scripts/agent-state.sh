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
