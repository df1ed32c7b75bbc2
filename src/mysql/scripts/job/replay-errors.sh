# shellcheck shell=bash
# shellcheck disable=SC2154 # `replay` declares the variables that these functions share.
# Gets a replay (replay.sh) past a transaction that has failed, or records why it cannot. `backup fetch` has
# prepared what is needed for that, and `backup report` words the result.

# The folder for the files of those two steps (src/backup/job/context-and-shared-paths.ts).
REPLAY=$JOB/replay
FAILED_TRANSACTION="failed executing transaction '([0-9a-z_:-]+)'"
# The bytes of warnings that are kept, which is enough for about 100,000 rows.
MOST_WARNINGS=50000000
# With a warning for each missing row, the server's log can outgrow the pod's own small volume.
[ ! -e "$JOB/missing-rows" ] || LOG=$JOB/mysqld.log

leaves_changes_out() { [ -e "$JOB/missing-rows" ] || [ -e "$REPLAY/skipped" ]; }
# Appends the foreign keys that change their children to a file, from which the report tells what a missing
# change can reach.
record_cascades() {
  own "SELECT HEX(UNIQUE_CONSTRAINT_SCHEMA), HEX(REFERENCED_TABLE_NAME), HEX(CONSTRAINT_SCHEMA), HEX(TABLE_NAME)
FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE DELETE_RULE IN ('CASCADE', 'SET NULL') OR UPDATE_RULE IN ('CASCADE', 'SET NULL')"
  lines "$answer" >>"$REPLAY/cascades"
}
# Prepares the replay's records, and marks the transactions of spec.restore.skipGtids as applied.
begin_report() {
  mkdir -p "$REPLAY"
  ! leaves_changes_out || record_cascades
  if [ -e "$JOB/missing-rows" ]; then
    wait=0.5 # Poll faster, so that limit_warnings acts in time.
    # Only the warnings of a worker name their transaction, and before 8.0.27 there is no worker by default.
    own "SET GLOBAL $(workers_variable) = CAST(GREATEST(@@$(workers_variable), 1) AS UNSIGNED)"
  fi
  [ ! -e "$REPLAY/skipped" ] ||
    own "SET GLOBAL super_read_only = OFF; SET GLOBAL gtid_purged = $(quoted "+$(<"$REPLAY/skipped")"); SET GLOBAL super_read_only = ON"
}
# Saves the server's log for the report on spec.restore.allowMissingRows. The applier must be stopped.
keep_warnings() { [ ! -e "$JOB/missing-rows" ] || cat "$LOG" >>"$REPLAY/warnings"; }
# Turns the warnings off before they fill the volume.
limit_warnings() {
  local size total=0
  [ -e "$JOB/missing-rows" ] && [ ! -e "$REPLAY/warnings-cut" ] || return 0
  for size in $(stat -c %s "$LOG" "$REPLAY/warnings"); do total=$((total + size)); done
  ((total < MOST_WARNINGS)) || { own 'SET GLOBAL log_error_verbosity = 1'; : >"$REPLAY/warnings-cut"; }
}

# Makes the applier work through the transactions one by one, and saves its number of workers in `workers`.
# A worker can start a transaction before one that it depends on has committed, so only a failure with one
# worker is final. Then every earlier transaction is applied too, and no later one.
use_one_worker() {
  say 'trying again with one worker'
  own "SELECT @@$(workers_variable)"; workers=$answer
  own "SET GLOBAL $(workers_variable) = 1; SELECT @@gtid_executed"; serial_from=$answer
}
# Stops the applier and gives it its workers back, if the single worker has made progress. Fails otherwise.
use_all_workers() {
  [ -n "$workers" ] || return
  own 'SELECT @@gtid_executed'
  [ "$answer" != "$serial_from" ] || return
  own "$(end_replay); SET GLOBAL $(workers_variable) = $workers"
  workers=''
  # A transaction may have failed just before the stop, and the saved position may lie beyond it.
  look
  [ "$source_position" != 4 ] || rewind
}
# True if the applier should run into its error again, which it does up to five times in a row. When a new
# file follows the failed transaction, the coordinator can replace the worker's error by one without a GTID.
is_error_overwritten() {
  [ "$error_number" = 1105 ] && [ -z "$failed" ] || { overwrites=0; return 1; }
  ((++overwrites <= 5))
}

# Sets `entry` to the failed transaction's line in the index of rewritten transactions, or fails. The index is
# in log order, so the search goes on from the last hit.
find_rewritten() {
  [ -e "$REPLAY/rewritten.index" ] || return
  [ -n "${entry[0]:-}" ] || exec 7<"$REPLAY/rewritten.index"
  until [ "${entry[0]:-}" = "$failed" ]; do read -r -u 7 -a entry || return; done
}
# Applies the rewritten form of the failed transaction (src/backup/restore/write-rewritten.ts) on a channel of
# its own. Fails if there is none, if it would not be exact, or if it cannot be applied either.
apply_rewritten() {
  local channel=rewritten file=$JOB/log/relay-rewritten.000001 is_applied
  [ "$error_number" = 1032 ] && [ -n "$failed" ] && find_rewritten || return
  own "$(<"$REPLAY/precondition.${entry[3]}")"
  [ "$answer" = 1 ] || { say "the deletes of $failed cannot be rewritten exactly with these tables' keys"; return 1; }
  forbid_resuming
  dd if="$REPLAY/rewritten" of="$file" bs=1M iflag=skip_bytes,count_bytes skip="${entry[1]}" count="${entry[2]}" status=none || return
  lines "$file" >"${file%.*}.index"
  verbatim "$(replay_channel "${file##*/}") $(resume_replay "$ignored") FOR CHANNEL '$channel'"
  await_rewritten "$failed"; is_applied=$?
  own "$(end_replay); $(forget_sources) FOR CHANNEL '$channel'"
  return "$is_applied"
}
# await_rewritten GTID: Waits until that transaction is applied. Fails if the applier stops first.
await_rewritten() {
  # shellcheck disable=SC2034 # `look` sets these, and must not overwrite those of the main channel.
  local running=Yes reached error_number failed source_position
  while own "SELECT WAIT_FOR_EXECUTED_GTID_SET('$1', 0.2)"; [ "$answer" != 0 ]; do
    [ "$running" = Yes ] || return
    look
  done
}

# Ends the script at a transaction that cannot be applied. With MYSQL_REPORT_FOLLOWS it exits with 0, because
# the Job's next step then fails with a message that has the transaction's time and tables.
stop_replay() {
  local failure=('the log cannot be replayed' "channel 'restore'")
  forbid_resuming
  # Leaving a transaction out is no remedy for a lack of room or for a lock.
  case $error_number in
    3 | 1021 | 1114) broken 'the log cannot be replayed, probably for lack of room: set a larger storage size' "${failure[1]}" ;;
    1205) failed='' ;;
  esac
  [ -n "$failed" ] || broken "${failure[@]}"
  record_cascades
  : >"$REPLAY/stop-cause"
  (TERMINATION_LOG=$REPLAY/stop-cause broken "${failure[@]}") || :
  lines "$failed" >"$REPLAY/stopped-at"
  [ -z "${MYSQL_REPORT_FOLLOWS:-}" ] || exit 0
  give_up "$(<"$REPLAY/stop-cause")"
}
