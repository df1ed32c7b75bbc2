# shellcheck shell=bash disable=SC2034,SC2154
# The promotion of a follower. One transaction decides it: the one with the GTID `PROMOTED`. Before that, whoever is the primary goes on following.
# After it nobody does, and the function completes what this script could not.
STILL_LOOKS=3 # a quarter of a second apart
still_at='' still_looks=0

may_promote() { # sets `awaited` when not
  [ "$mode" != force ] || { has_applied_received; return; }
  [ "$source_state $source_uuid $source_gtids" = "$still_at" ] || still_at="$source_state $source_uuid $source_gtids" still_looks=0
  still_looks=$((still_looks + 1))
  case $trouble in source:* | secret | timeline | identity | ahead) awaited=channel; return 1 ;; esac
  [ "$source_state" = fenced ] || { awaited=$source_state; return 1; }
  awaited=applying
  [ "$(sql -e "SELECT WAIT_FOR_EXECUTED_GTID_SET('$source_gtids', 1)")" = 0 ] || return
  [ "$still_looks" -ge "$STILL_LOOKS" ] || { awaited=moving; return 1; }
  ! is_ahead || { trouble=ahead awaited=channel; return 1; }
  compare_accounts
  read_events
}
has_applied_received() { # or cannot: the user has accepted the loss
  [ -n "${channel[Replica_SQL_Running]:-}" ] || return 0
  stop_receiver
  awaited=applying
  [ "${channel[Last_SQL_Errno]}" = 0 ] && has_unapplied || return 0
  [ "${channel[Replica_SQL_Running]}" = Yes ] || sql -e "$FILTER; START REPLICA SQL_THREAD $FOR" || return 0
  return 1
}

promote() {
  local primary=sql events=',' record=''
  [ ! -e "$SOURCE_EVENTS" ] || events=$(<"$SOURCE_EVENTS")
  drop_channel || return
  # read_only stays on. The agent enables the recorded events, also after a failover (agent-events.sh)
  if sql -e "SET GLOBAL super_read_only = NOT $IS_PRIMARY" && { [ "$events" = , ] || make_event_record; }; then
    ! has_event_record || record="DELETE FROM $EVENT_RECORD;
      INSERT INTO $EVENT_RECORD SELECT $EVENT_FINGERPRINT FROM information_schema.EVENTS WHERE FIND_IN_SET($EVENT_ID, '$events');"
    on_primary "SET gtid_next = '$PROMOTED'; BEGIN; $record COMMIT; SET gtid_next = AUTOMATIC;
      SET GLOBAL read_only = NOT $IS_PRIMARY; DO $(member_action enable)" && { say 'promoted: this member accepts writes'; return; }
  fi
  sql -e "SET GLOBAL super_read_only = @@global.read_only"
  return 1
}
