#!/usr/bin/env bash
# Makes the copy on this volume the data of a member. A private server replays the log that came with it, proves that it is whole, and gives it the
# accounts of this Mysql. Only then does it get its place, in one step. With ADOPT=verify it is thrown away after the proof. A restore runs this script
# twice, with ADOPT=prepare and ADOPT=finish, and `backup full-text` in between. Killed at any moment, the Job may run once more, from its first
# container on.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/job.sh"
keep_off_data
ADOPT=${ADOPT:-}
tell() { [ ! -e "$JOB/outcome" ] || printf '%s' "$(<"$JOB/outcome")" >"$TERMINATION_LOG"; } # what `backup fetch` has prepared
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
  sync
  [ ! -e "$VOLUME/data" ] || rmdir "$VOLUME/data"
  mv "$COPY" "$VOLUME/data"
  sync
  tell
  rm -rf "$JOB"
  say 'the data is in place'
}
if [ "$ADOPT" = finish ]; then
  if [ -s "$JOB/fts.sql" ]; then
    EXTRA_CONFIG+=$'\n'$(<"$JOB/fts.cnf")
    start_private "$COPY"
    sql -n <"$JOB/fts.sql" || give_up 'a full-text rebuild has failed'
    stop_private
  fi
  place
  exit 0
fi

new_mark() { # new_mark GTID_SET: sets `mark`, the GTID with which the history of these data begins (src/mysql/group/timeline.ts)
  local source number newest=0 random
  for source in ${1//,/ }; do # a mark is greater than all before it. Its UUID, of version 7, begins with the milliseconds since 1970
    [[ $source =~ ^([0-9a-f]{8})-([0-9a-f]{4})-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}:1$ ]] || continue
    number=$((16#${BASH_REMATCH[1]}${BASH_REMATCH[2]})); newest=$((number > newest ? number : newest))
  done
  printf -v number '%(%s)T000' -1
  printf -v number %012x $((number > newest ? number : newest + 1))
  read -r random </proc/sys/kernel/random/uuid # of version 4: the same form, all random
  mark=${number:0:8}-${number:8}-7${random:15}:1
}

[ ! -d "$RECORDED" ] || export TZ=:$RECORDED/zone
start_private "$COPY"
promised=$(quoted "$(<"$JOB/promised")")
replay "$promised"
own "SELECT GTID_SUBTRACT($promised, @@gtid_executed)"; lacks=$answer
own "SELECT GTID_SUBTRACT(@@gtid_executed, $promised)"; more=$answer
[ -z "$lacks$more" ] || give_up "these are not the promised transactions: '$lacks' are missing, and '$more' were not expected"
# the channel of the log, and those through which the source got its own data. Those of Group Replication do no harm
own "$(forget_sources)"
check_copy
# Without a mark of their own, the log of these data would go on in the archive of the old ones, where the same GTIDs stand for other transactions
own "SELECT REPLACE(@@gtid_executed, '\n', '')"; new_mark "$answer"
own "SET GLOBAL super_read_only = OFF; SET GTID_NEXT = '$mark'; BEGIN; COMMIT"
# Tenants are locked until the reconciler has set their accounts (src/mysql/source/tenants.ts). Their records
# lose the group, because a restore under the name of its source has that group's name too
own "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA='mysql_operator' AND TABLE_NAME='owners'"
[ -z "$answer" ] || own "UPDATE mysql.user JOIN mysql_operator.owners ON kind='user' AND User=name AND Host='%'
SET account_locked='Y',account=JSON_SET(account,'$.group','copy'),
User_attributes=JSON_MERGE_PATCH(IFNULL(User_attributes,'{}'),'{\"metadata\":{\"mysqlDatabase\":true}}')
WHERE account IS NOT NULL OR User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL"
if [ -n "${FOLLOW_SOURCE:-}" ]; then # the seed of an earlier release has left its events to this script
  own "SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"
  [ "$answer" = 0 ] || give_up 'the copy has scheduled events that would run on the follower'
fi
if [ "$ADOPT" = prepare ]; then # the query makes the statements whose output `backup full-text` reads
  own "$FULL_TEXT_QUERY"; own "$answer" --skip-raw -fn # unbuffered, or an error would land within another line
  lines "$answer" >"$JOB/fts.tables"
fi
stop_private

if [[ $ADOPT = @(verify|compare) ]]; then
  [ "$ADOPT" = compare ] || rm -rf "$COPY" # `backup compare` reads it next
  tell
  say 'the backup is good'
  exit 0
fi
[ "$ADOPT" = prepare ] || place
