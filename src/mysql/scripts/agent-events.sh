# shellcheck shell=bash
# Scheduled events follow the primary (ADR 28). A secondary stores enabled and disabled events alike as REPLICA_SIDE_DISABLED. So the primary records
# the enabled ones in a replicated table, and its successor enables those.
# LAST_ALTERED has whole seconds. Until its second is over, the event could be disabled and keep its fingerprint
EVENT_ENABLED="STATUS = 'ENABLED' AND UNIX_TIMESTAMP(LAST_ALTERED) < UNIX_TIMESTAMP()"
events_role='' events_pid='' events_seen='' events_count=0 events_retry_at='' events_backoff=$REPEAT

manage_events() {
  if [ "$state $role" != "$events_role" ]; then
    [ -z "$events_pid" ] || kill "$events_pid" 2>/dev/null
    events_role="$state $role" events_pid='' events_seen='' events_count=0 events_retry_at=''
  fi
  [ "$state" = ONLINE ] && at_least 8.0.0 && reap events_pid || return
  case $code in
    '') ;;
    0) events_backoff=$REPEAT ;;
    *) events_retry_at=$((SECONDS + events_backoff)); double events_backoff ;;
  esac
  if [ -n "$events_retry_at" ] && [ "$SECONDS" -ge "$events_retry_at" ]; then events_seen='' events_retry_at=''; fi
  if [ "$role" = PRIMARY ]; then watch_events; else find_enabled_copies; fi
}

watch_events() {
  local delay=0
  [ "$events_count" -le 20 ] || [ "$tick" = 0 ] || return # the query reads every event
  ask "SELECT COUNT(*), SUM(CRC32(CONCAT($EVENT_FINGERPRINT, STATUS, $EVENT_ENABLED))), @@global.read_only FROM information_schema.EVENTS;" || return
  [ "${row##* }" = 0 ] && [ "$row" != "$events_seen" ] || return
  [ -n "$events_seen" ] || delay=2 # or a run that the former primary has just started would be due here too
  events_seen=$row events_count=${row%% *}
  [ "$events_count" = 0 ] || { sync_events "$delay" & events_pid=$!; }
}
sync_events() { # sync_events DELAY
  local primary=sql enabled stale
  [ "$1" = 0 ] || pause "$1"
  enabled=$(enabled_events) || return
  if [ -n "$enabled" ]; then make_event_record || return; else has_event_record || return $(($? - 1)); fi
  # Neither write is a transaction unless it changes a row. The scheduler stops on a read-only server, and before 8.0.26 only SET starts it again
  stale=$(on_primary "INSERT IGNORE INTO $EVENT_RECORD SELECT $EVENT_FINGERPRINT FROM information_schema.EVENTS WHERE $EVENT_ENABLED;
    DELETE FROM $EVENT_RECORD WHERE fingerprint NOT IN (SELECT $EVENT_FINGERPRINT FROM information_schema.EVENTS);
    $(at_least 8.0.26 || echo "SET @start = IF(@@event_scheduler = 'ON', 'SET GLOBAL event_scheduler = ON', 'DO 0'); PREPARE s FROM @start; EXECUTE s;")
    SELECT $EVENT_FINGERPRINT FROM information_schema.EVENTS WHERE STATUS <> 'ENABLED' AND $EVENT_FINGERPRINT IN (SELECT fingerprint FROM $EVENT_RECORD)") || return
  claim_events "$stale"
}

# A former primary may have enabled events that it never recorded, and a clone has those of its donor. Replication enables none, so one look is enough
find_enabled_copies() {
  [ -z "$events_seen" ] && ask "SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED';" || return
  events_seen=$row
  [ "$row" = 0 ] || { hand_over_events & events_pid=$!; }
}
hand_over_events() {
  local primary=remote_sql enabled address
  pause 5 # the primary goes first, and mostly leaves nothing to do
  enabled=$(enabled_events) || return
  [ -n "$enabled" ] || return 0
  address=$(sql -e "SELECT MEMBER_HOST, MEMBER_PORT FROM performance_schema.replication_group_members
    WHERE MEMBER_ROLE = 'PRIMARY' AND MEMBER_VERSION NOT LIKE '5.%'")
  [ -n "$address" ] && make_event_record && claim_events "$enabled"
}
remote_sql() { # as `sql`, on the member at `address`
  "$MYSQL" --defaults-file=<(printf '[client]\nuser=mysql_operator\npassword=%s\n' "$(quoted "$(<"$CREDENTIALS/operator-password")")") \
    --host="${address%$'\t'*}" --port="${address#*$'\t'}" --ssl-mode=VERIFY_CA --ssl-ca="$TLS/ca.crt" --connect-timeout=5 \
    --default-character-set=utf8mb4 --batch --skip-column-names "$@"
}

enabled_events() { sql -e "SELECT $EVENT_FINGERPRINT FROM information_schema.EVENTS WHERE $EVENT_ENABLED"; }

claim_events() { # claim_events FINGERPRINTS: one that fails does not hold up the others
  local fingerprint failed=0
  for fingerprint in $1; do claim_event "$fingerprint" || failed=1; done
  return "$failed"
}
# Enables an event on the primary, or disables it when its time is over: nobody knows then whether it has run. Either way, the statement turns off
# the copies of all other members, and that of a restore which replays it
claim_event() {
  local event="FROM information_schema.EVENTS WHERE $EVENT_FINGERPRINT = '$1'"
  local over="STATUS = 'DISABLED' OR STATUS <> 'ENABLED' AND IFNULL(EXECUTE_AT, ENDS) <= CONVERT_TZ(NOW(), '+00:00', TIME_ZONE)"
  local found charset collation was action name alter
  found=$(on_primary "SELECT CHARACTER_SET_CLIENT, COLLATION_CONNECTION, STATUS, IF($over, 'DISABLE', 'ENABLE'),
    JSON_QUOTE(CONCAT(EVENT_SCHEMA, '.', EVENT_NAME COLLATE utf8_bin)) $event") || return
  [ -n "$found" ] || return 0
  read -r charset collation was action name <<<"$found"
  alter=$(event_alteration "$event" "$charset") || return
  [ -n "$alter" ] || { say "event $name is left as it is: it has just changed, or $charset cannot spell its name or definer"; return 0; }
  # The lock keeps out the DDL of other sessions, and the UNION fails if one came first. The next fingerprint is recorded ahead, for a failover
  # right after this, and is dated back to a second that is over. Not so for an event that runs here already: it might repeat a run
  on_primary "SET collation_connection = '$collation', timestamp = UNIX_TIMESTAMP() - ('$was' <> 'ENABLED');
    LOCK INSTANCE FOR BACKUP;
    SET @unchanged = (SELECT 1 UNION SELECT COUNT(*) $event AND STATUS = '$was');
    INSERT IGNORE INTO $EVENT_RECORD SELECT $(event_fingerprint 'UNIX_TIMESTAMP()') $event AND STATUS <> 'ENABLED' AND '$action' = 'ENABLE';
    $alter $action" --default-character-set="$charset" || { say "event $name could not be altered: this is tried again"; return 1; }
  if [ "$action" = ENABLE ]; then say "event $name is enabled on the primary"; else say "event $name is disabled: its time is over"; fi
}
