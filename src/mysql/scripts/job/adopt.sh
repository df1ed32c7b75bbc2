#!/usr/bin/env bash
# Turns the copy on this volume into a member's data directory. A temporary mysqld replays the fetched binary
# log, verifies the data, and sets this Mysql's accounts. Only then is the copy renamed into place.
#
# With ADOPT=verify, the copy is deleted after the verification. A restore runs this script twice, with
# ADOPT=prepare and ADOPT=finish, and runs `backup full-text` in between. The Job can be killed at any moment
# and run again from its first container. A replay then goes on where it was (resume.sh).
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/job.sh"
keep_off_data
ADOPT=${ADOPT:-}
# Writes the termination message that `backup fetch` has prepared.
tell() { [ ! -e "$JOB/outcome" ] || printf '%s' "$(<"$JOB/outcome")" >"$TERMINATION_LOG"; }
if restored; then
  say 'an earlier run has put the data in place'
  [ "$ADOPT" != prepare ] || exit 0
  tell
  rm -rf "$COPY" "$JOB"
  exit 0
fi
[ -d "$COPY/mysql" ] || give_up "$COPY holds no copy of a server"

place() {
  : >"$COPY/restore-done"
  sync_volume
  [ ! -e "$VOLUME/data" ] || rmdir "$VOLUME/data"
  mv "$COPY" "$VOLUME/data"
  sync_volume
  tell
  rm -rf "$JOB"
  say 'the data is in place'
}
if [ "$ADOPT" = finish ]; then
  [ ! -e "$REPLAY/stopped-at" ] || give_up "$(<"$REPLAY/stop-cause")"
  if [ -s "$JOB/fts.sql" ]; then
    EXTRA_CONFIG+=$'\n'$(<"$JOB/fts.cnf")
    start_private "$COPY"
    # A prepared XA transaction keeps its locks for ever here. With a timeout, the rebuild skips its tables.
    own 'XA RECOVER CONVERT XID'; [ -z "$answer" ] || own 'SET GLOBAL lock_wait_timeout = 3'
    sql -n <"$JOB/fts.sql" || { [ ! -e "$STALLED" ] || broken; give_up 'a full-text rebuild has failed'; }
    stop_private
  fi
  place
  exit 0
fi

# new_mark GTID_SET: Sets `mark` to the GTID that begins a new timeline
# (src/mysql/group/timeline-marker-gtids.ts).
new_mark() {
  local source number newest=0 random
  # This GTID must sort after all earlier ones. Its UUID is of version 7, which begins with the milliseconds
  # since the epoch.
  for source in ${1//,/ }; do
    [[ $source =~ ^([0-9a-f]{8})-([0-9a-f]{4})-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}:1$ ]] || continue
    number=$((16#${BASH_REMATCH[1]}${BASH_REMATCH[2]})); newest=$((number > newest ? number : newest))
  done
  printf -v number '%(%s)T000' -1
  printf -v number %012x $((number > newest ? number : newest + 1))
  # The kernel's version 4 UUID has the same layout, and supplies the random part.
  read -r random </proc/sys/kernel/random/uuid
  mark=${number:0:8}-${number:8}-7${random:15}:1
}

[ ! -d "$RECORDED" ] || export TZ=:$RECORDED/zone
# A copy that becomes a member's data gets its own certificates and RSA keys, as a new data directory does.
[[ $ADOPT = @(verify|compare) ]] || makes_keys=yes
start_private "$COPY"
promised=$(quoted "$(<"$JOB/promised")")
began=$SECONDS
replay "$promised"
replayed=$((SECONDS - began))
own "SELECT GTID_SUBTRACT($promised, @@gtid_executed)"; lacks=$answer
own "SELECT GTID_SUBTRACT(@@gtid_executed, $promised)"; more=$answer
[ -z "$lacks$more" ] || give_up "these are not the promised transactions: '$lacks' are missing, and '$more' were not expected"
# Remove the replay channel, and any channels that the copied server replicated from. Group Replication's own
# channels are harmless.
own "$(forget_sources)"
check_copy
# Begin a new timeline. Otherwise new transactions would be appended to the archive of the old timeline, where
# the same GTIDs belong to other transactions.
own "SELECT REPLACE(@@gtid_executed, '\n', '')"; new_mark "$answer"
own "SET GLOBAL super_read_only = OFF; SET GTID_NEXT = '$mark'; BEGIN; COMMIT"
# Lock the tenants' accounts until the reconciler has set them
# (src/mysql/source/lock-copied-tenant-accounts.ts). Also overwrite the group name in their records, because a
# Mysql restored under its old name has the same one.
own "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA='mysql_operator' AND TABLE_NAME='owners'"
[ -z "$answer" ] || own "UPDATE mysql.user JOIN mysql_operator.owners ON kind='user' AND User=name AND Host='%'
SET account_locked='Y',account=JSON_SET(account,'$.group','copy'),
User_attributes=JSON_MERGE_PATCH(IFNULL(User_attributes,'{}'),'{\"metadata\":{\"mysqlDatabase\":true}}')
WHERE account IS NOT NULL OR User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL"
# Refuse a follower's copy that still has enabled scheduled events.
#
# Legacy (pods of 3b61ee4): Seed Jobs of that release rely on adopt.sh to disable scheduled events, which it
# no longer does, so it refuses a copy that has enabled ones.
if [ -n "${FOLLOW_SOURCE:-}" ]; then
  own "SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"
  [ "$answer" = 0 ] || give_up 'the copy has scheduled events that would run on the follower'
fi
# Mark the copy's time zones as loaded, or the member's first start would load them again and roll that back.
own "SELECT $HAS_ZONES"; [ "$answer" = 0 ] || : >"$COPY/$ZONES_MARKER"
# FULL_TEXT_QUERY generates statements. Run them, and save their output for `backup full-text`.
if [ "$ADOPT" = prepare ]; then
  # The output is unbuffered (-n), so that an error cannot appear in the middle of another line.
  own "$FULL_TEXT_QUERY"; own "$answer" --skip-raw -fn
  lines "$answer" >"$JOB/fts.tables"
fi
began=$SECONDS
stop_private
# Record the seconds of the replay and of the whole script (src/backup/restore/measure-timing.ts). The
# shutdown belongs to the replay, because it writes the pages that the replay has changed.
echo "$((replayed + SECONDS - began)) $SECONDS" >"$JOB/adopt-seconds"

if [[ $ADOPT = @(verify|compare) ]]; then
  # With ADOPT=compare, keep the copy, because `backup compare` reads it next.
  [ "$ADOPT" = compare ] || rm -rf "$COPY"
  tell
  say 'the backup is good'
  exit 0
fi
[ "$ADOPT" = prepare ] || place
