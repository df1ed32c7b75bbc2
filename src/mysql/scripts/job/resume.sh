# shellcheck shell=bash
# Keeps a replay (replay.sh) in a state from which the Job's next pod can go on, if this one is lost. `backup
# fetch` decides whether it does (src/backup/restore/resume-replay.ts, docs/adr/0060).

# The folder with a hard link to each relay log that a crash may make the server need again. The server
# deletes a file as soon as it has applied it, which can be before those commits are durable. This folder
# exists only while the copy is the backup plus a part of the log, applied exactly as it was written.
PENDING=$REPLAY/pending

# True if all the server's data survive a crash together with its GTID set. Only InnoDB's committed rows do.
is_crash_safe() {
  own "SELECT 1 $OTHER_TABLES LIMIT 1; XA RECOVER CONVERT XID"
  [ -z "$answer" ]
}
# Creates PENDING, if `backup fetch` allows that. A volume without hard links goes without.
keep_resumable() {
  [ -e "$REPLAY/request" ] && is_crash_safe || return 0
  own 'FLUSH LOCAL ENGINE LOGS'
  rm -rf "$PENDING.new"
  cp -al "$JOB/log" "$PENDING.new" || { rm -rf "$PENDING.new"; return 0; }
  sync_volume
  mv "$PENDING.new" "$PENDING"
}
# Replaces the lost pod's channel and relay logs by the files in PENDING. The server skips the transactions
# that it already has.
take_over_replay() {
  is_crash_safe ||
    give_up 'the replay was interrupted beside a prepared XA transaction or a table that is not InnoDB, so the restore starts again'
  own "$(forget_sources)"
  rm -rf "$JOB/log"
  cp -al "$PENDING" "$JOB/log"
}
# Frees the room of the relay logs that the server has deleted, after making their commits durable.
release_applied() {
  local file applied=()
  [ -d "$PENDING" ] || return 0
  for file in "$PENDING"/relay-restore.[0-9]*; do
    [ ! -e "$JOB/log/${file##*/}" ] || break
    applied+=("$file")
  done
  [ "${#applied[@]}" != 0 ] || return 0
  own 'FLUSH LOCAL ENGINE LOGS'
  rm -f "${applied[@]}"
}
# Makes the next pod start from the download. This must precede any change to the copy that is not in the log.
forbid_resuming() {
  [ -d "$PENDING" ] || return 0
  { mv "$PENDING" "$PENDING.old" && sync "$REPLAY"; } || give_up "$PENDING cannot be removed"
  rm -rf "$PENDING.old"
}
