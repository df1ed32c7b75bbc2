# shellcheck shell=bash disable=SC2034,SC2154
# The replication channel of a follower. It hardly reconnects by itself: each start follows a look at the source, which may be another one by then.
FOR="FOR CHANNEL 'follow'"
# Account statements and the tables of `mysql` would change our own accounts. Their GTIDs still arrive
FILTER="CHANGE REPLICATION FILTER REPLICATE_WILD_IGNORE_TABLE = ('mysql.%') $FOR"
declare -A channel=()
started_with='' retry_at=0 retry_pause=1

look_at_channel() { # sets `channel`, which is empty when there is none
  local status name value
  channel=()
  status=$(sql --vertical --column-names -e "SHOW REPLICA STATUS $FOR" 2>&1) || { [[ $status = *'ERROR 3074 '* ]]; return; }
  while IFS=: read -r name value; do
    name=${name// /}
    [[ ! $name =~ ^[A-Za-z_]+$ ]] || channel[$name]=${channel[$name]-${value# }} # an error's text may have lines of its own
  done <<<"$status"
}
drop_channel() {
  local said
  said=$(sql -e "STOP REPLICA $FOR; RESET REPLICA ALL $FOR" 2>&1) || [[ $said = *'ERROR 3074 '* ]]
}
stop_receiver() { [ "${channel[Replica_IO_Running]:-No}" = No ] || sql -e "STOP REPLICA IO_THREAD $FOR"; channel[Replica_IO_Running]=No; }

tend_channel() {
  local volume=0 wanted
  case $trouble in
    timeline | identity) stop_receiver; return ;;
    ?*) return ;;
  esac
  wanted="$source_host $source_port $source_ca $source_login"
  if [ "${channel[Replica_SQL_Running]:-}" != Yes ] || [ "$wanted" != "$started_with" ]; then
    trouble=$(applier_trouble)
    may_retry && start_channel && started_with=$wanted
    return
  fi
  # after a long copy, the source's log arrives faster than it is applied
  { read -r volume _ <"$CONFIG/storage"; } 2>/dev/null
  if [ "$volume" -gt 0 ] && [ "${channel[Relay_Log_Space]:-0}" -gt $((volume / 10 + (32 << 20))) ] && has_unapplied; then stop_receiver; return; fi
  # a connection to a server that has vanished would last a minute more
  [ "$lag_seconds" = 0 ] || [ "${channel[Source_UUID]:-}" = "$source_uuid" ] || stop_receiver
  case ${channel[Replica_IO_Running]} in
    Yes) has_applied_since_start && retry_pause=1 || trouble=${last_applier_trouble:-} ;;
    No) trouble=$(receiver_trouble); may_retry && start_threads "START REPLICA IO_THREAD" ;;
    *) trouble=$(receiver_trouble) ;;
  esac
}
has_unapplied() {
  [ "$(sql -e "SELECT GTID_SUBSET(RECEIVED_TRANSACTION_SET, @@global.gtid_executed) FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'follow'")" = 0 ]
}
# A transaction that has failed is tried again, as spec.config may have changed. It remains the trouble until it is applied
last_applier_trouble=''
has_applied_since_start() {
  [ -z "$last_applier_trouble" ] || [ "$(sql -e "SELECT GTID_SUBSET('${last_applier_trouble#applier:*:}', @@global.gtid_executed)" 2>/dev/null)" != 0 ] || return
  last_applier_trouble=''
}

# Only numbers and GTIDs: the text of an error may hold values of rows, and password hashes
applier_trouble() {
  local failed
  [ "${channel[Last_SQL_Errno]:-0}" != 0 ] || { echo starting; return; }
  failed=$(sql -e "SELECT CONCAT(LAST_ERROR_NUMBER, ':', APPLYING_TRANSACTION) FROM performance_schema.replication_applier_status_by_worker
    WHERE CHANNEL_NAME = 'follow' AND LAST_ERROR_NUMBER <> 0 ORDER BY LAST_ERROR_TIMESTAMP LIMIT 1")
  echo "applier:${failed:-${channel[Last_SQL_Errno]}:}"
}
receiver_trouble() {
  local number=${channel[Last_IO_Errno]:-0}
  if [ "$number" = 0 ]; then echo starting
  elif [[ ${channel[Last_IO_Error]:-} = *'error 1236 '*@(purged|missing\ transactions)* ]]; then echo purged
  else echo "receiver:$number:"; fi
}

may_retry() {
  [[ $trouble != applier:* ]] || last_applier_trouble=$trouble
  [ "$SECONDS" -ge "$retry_at" ] || return
  ! is_ahead || { trouble=ahead; return 1; }
  retry_at=$((SECONDS + retry_pause)) retry_pause=$((retry_pause < 30 ? retry_pause * 2 : 60))
}
start_channel() {
  drop_channel &&
    with_applier start_threads "CHANGE REPLICATION SOURCE TO SOURCE_HOST = $(quoted "$source_host"), SOURCE_PORT = $source_port, SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1,
      SOURCE_SSL_CA = $(quoted "$source_ca"), SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1 $FOR; $FILTER; START REPLICA"
}
# Parallel workers can deadlock with a member that joins, and only a restart of the primary ends that. A channel reads their number when it starts
with_applier() { # with_applier COMMAND…
  local workers status
  if can_follow_in_parallel || [[ $(<"$CONFIG/my.cnf") = *_parallel_workers* ]]; then "$@"; return; fi
  workers=$(sql -e 'SELECT @@global.replica_parallel_workers; SET GLOBAL replica_parallel_workers = 1') || return
  "$@"; status=$?
  sql -e "SET GLOBAL replica_parallel_workers = $workers"
  return "$status"
}
# start_threads STATEMENTS, which end in START. The password is not stored. Whoever hands the primary over holds the lock (stop.sh, src/mysql/channel.ts)
start_threads() {
  local said
  said=$(sql 2>&1 < <(printf '%s;\n' "SET @only = (SELECT 1 UNION SELECT GET_LOCK('$FOLLOW_LOCK', 0) AND $IS_PRIMARY)" \
    "$1 USER = $(quoted "$source_user") PASSWORD = $(quoted "$source_password") $FOR")) && { say "replicating from $source_host"; return; }
  said=$(error_number "$said")
  [ "$said" = 1242 ] || trouble=channel:$said:
  return 1
}
