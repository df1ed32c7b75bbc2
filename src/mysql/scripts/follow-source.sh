# shellcheck shell=bash disable=SC2034,SC2154
# What a follower's primary knows of its source: whether it is still the same one, whether it is fenced, and how far ahead it is.
SOURCE_EVENTS=$VOLUME/source-events # those that are enabled there; on the volume, for a promotion after the source is gone
IS_PRIMARY="EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid AND MEMBER_ROLE = 'PRIMARY' AND MEMBER_STATE = 'ONLINE')"
HAS_BACKLOG="EXISTS (SELECT 1 FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'group_replication_applier'
  AND NOT GTID_SUBSET(RECEIVED_TRANSACTION_SET, @@global.gtid_executed))"
variable_sql() { echo "IFNULL((SELECT VARIABLE_VALUE FROM performance_schema.global_variables WHERE VARIABLE_NAME = '$1'), '')"; }
GROUP_NAME=$(variable_sql group_replication_group_name)
IS_FOLLOWER="SUBSTRING($GROUP_NAME, 15, 1) = '8' AND NOT LOCATE(INSERT($GROUP_NAME, 15, 1, '9'), @@global.gtid_executed)" # src/mysql/follower.ts
# A replica is read-only, and so are a follower that has no channel just now and a group's member after a restart or a switchover.
# None of that means that the writes have ended
source_query() { # source_query EXPRESSION: whether a server with Group Replication is fenced
  echo "SELECT @@server_uuid, @@server_id, CONCAT('-', $GROUP_NAME), CASE WHEN NOT @@global.read_only THEN 'writable' WHEN $IS_FOLLOWER THEN 'follower'
    WHEN EXISTS (SELECT 1 FROM performance_schema.replication_applier_status AS applier JOIN performance_schema.replication_connection_status AS receiver USING (CHANNEL_NAME)
      WHERE (applier.SERVICE_STATE <> 'OFF' OR receiver.SERVICE_STATE <> 'OFF') AND CHANNEL_NAME NOT LIKE 'group\_replication\_%') THEN 'replica'
    WHEN $GROUP_NAME = '' OR $1 THEN 'fenced' ELSE 'member' END, REPLACE(@@global.gtid_executed, '\n', '')"
}
OF_ANY_SERVER=$(source_query FALSE)
OF_A_MEMBER=$(source_query "/*!80026 $(is_fenced) AND NOT $HAS_BACKLOG AND ($(variable_sql group_replication_group_seeds) = 'standalone' OR $IS_PRIMARY) OR */ FALSE")
MARK='^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}:1$' # src/mysql/history.ts
source_uuid='' source_state='' source_gtids='' details_at=0 details_mode='' other_accounts=''

look_at_source() {
  local id group
  source_state=''
  # only the plugin brings the table of member actions
  ask_source "$OF_ANY_SERVER" && { [[ $answer != *$'\tmember\t'* ]] || ask_source "$OF_A_MEMBER"; } || { trouble=source:$(error_number "$answer"):; return; }
  read -r source_uuid id group source_state source_gtids <<<"${answer##*$'\n'}"
  [[ $source_gtids =~ ^[0-9a-z_:,-]*$ ]] || { trouble=source:2027:; return; } # it goes into statements
  # MySQL would drop the transactions of either without an error
  if [ "$id" = "$own_id" ] || [ "$group" = "-$GROUP" ]; then trouble=identity; return; fi
  if has_new_timeline; then trouble=timeline; return; fi
  add_sample
  [ "$SECONDS" -ge "$details_at" ] || [ "$mode" != "$details_mode" ] || return 0
  details_at=$((SECONDS + 6 * ${REPEAT:-10})) details_mode=$mode
  read_events
  compare_accounts
}

# A Mysql that has lost transactions gives their GTIDs to others, which would be skipped here. It says so with a marker. The seed has left a later one
has_new_timeline() {
  local one newest=''
  for one in ${own_gtids//,/ }; do [[ ! $one =~ $MARK || $one < $newest ]] || newest=$one; done
  for one in ${source_gtids//,/ }; do
    [[ $one =~ $MARK ]] || continue
    [[ ,$own_gtids, = *",$one,"* && $one != "$newest" ]] || return 0
  done
  return 1
}
is_ahead() { # whether we have replicated what the source lacks: it was restored, or is another server
  local one replicated=''
  for one in ${own_gtids//,/ }; do [[ $one =~ $MARK || $one = "$GROUP":* ]] || replicated+=,$one; done
  [ "$(sql -e "SELECT GTID_SUBSET('${replicated#,}', '$source_gtids')")" != 1 ]
}

# Lag is the age of the newest GTID set of the source that is applied here. Seconds_Behind_Source alone misses what has not been received
sample_times=() sample_sets=() caught_up_at='' behind_since=$SECONDS lag_seconds=0
add_sample() {
  local count=${#sample_times[@]}
  [ "$count" = 0 ] || [ $((SECONDS - sample_times[count - 1])) -gt $((count * count / 100)) ] || return 0 # ever fewer while it lags
  sample_times+=("$SECONDS") sample_sets+=("$source_gtids")
}
measure_lag() {
  local set sum=0 applied=0 now
  for set in "${sample_sets[@]:0:20}"; do sum+=" + GTID_SUBSET('$set', @@global.gtid_executed)"; done
  [ "$sum" = 0 ] || applied=$(sql < <(echo "SELECT $sum")) || return
  if [ "$applied" -gt 0 ]; then
    printf -v now '%(%s)T' -1
    behind_since=${sample_times[applied - 1]} caught_up_at=$((now - SECONDS + behind_since))
    sample_times=("${sample_times[@]:applied}") sample_sets=("${sample_sets[@]:applied}")
  fi
  lag_seconds=$((SECONDS - behind_since))
  [ "$applied" = 0 ] || [ "${#sample_times[@]}" -gt 1 ] || lag_seconds=0
  # a new primary has no older samples
  [ -n "$caught_up_at" ] || [[ ! ${channel[Seconds_Behind_Source]:-} =~ ^[0-9]+$ ]] ||
    lag_seconds=$((channel[Seconds_Behind_Source] > lag_seconds ? channel[Seconds_Behind_Source] : lag_seconds))
}

EVENT_ID="CONCAT(HEX(EVENT_SCHEMA), '.', HEX(EVENT_NAME))"
read_events() { # A fenced Mysql has its events only in the record after a failover
  local enabled="SET time_zone = '+00:00'; SELECT CONCAT(',', IFNULL(GROUP_CONCAT($EVENT_ID), '')) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"
  ask_source "$enabled OR STATUS <> 'DISABLED' AND $EVENT_FINGERPRINT IN (SELECT fingerprint FROM $EVENT_RECORD)" ||
    { [[ $answer = *ERROR\ @(1049|1146)\ * ]] && ask_source "$enabled"; } || return
  [[ $answer =~ ^[0-9A-F.,]+$ ]] || return
  [ -e "$SOURCE_EVENTS" ] && [ "$(<"$SOURCE_EVENTS")" = "$answer" ] || echo "$answer" >"$SOURCE_EVENTS"
}
compare_accounts() { # sets `other_accounts`: up to five that are new, gone or have another password there, in hexadecimal
  local accounts="SELECT CONCAT(HEX(CONCAT(user, '@', host)), ':', CRC32(authentication_string)) FROM mysql.user
    WHERE $USER_ACCOUNTS AND plugin IN ($PASSWORD_PLUGINS) AND authentication_string <> '' ORDER BY 1" ours one names=()
  ask_source "$accounts" && ours=$(sql -e "$accounts") || return
  for one in $answer $ours; do
    [[ $answer = *"$one"* && $ours = *"$one"* || " ${names[*]} " = *" ${one%:*} "* ]] || names+=("${one%:*}")
    [ "${#names[@]}" -lt 5 ] || break
  done
  other_accounts=${names[*]} other_accounts=${other_accounts// /,}
}
