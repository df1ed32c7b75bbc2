#!/usr/bin/env bash
# Copies the source of spec.follow into copy/, with the GTIDs from which replication goes on. adopt.sh is next.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/job.sh"
. "$SCRIPTS/source.sh"
. "$SCRIPTS/seed-checks.sh"
. "$SCRIPTS/seed-dump.sh"
. "$SCRIPTS/seed-accounts.sh"

keep_off_data
! restored || exit 0
can_follow || give_up "MySQL $MYSQLD_VERSION cannot follow another server: set spec.image to 8.0.27 or later"
[ -s "$FOLLOW_SECRET/username" ] && [ -s "$FOLLOW_SECRET/password" ] ||
  give_up 'the Secret that spec.follow.credentialsSecret names is missing or incomplete: it needs the keys username and password'
read_source "$FOLLOW_SOURCE" || give_up 'the Secret that spec.follow.caSecret names is missing or incomplete: it needs the key ca.crt'
check_source

if may_clone; then
  if DONORS=$source_host:$source_port CLONE_USER=$source_user CLONE_PASSWORD=$source_password CLONE_CA=$source_ca TERMINATION_LOG=/dev/null \
    bash "$SCRIPTS/clone.sh"; then
    echo "{\"restored\":{\"message\":\"Cloned $source_host.\"}}" >"$JOB/outcome"
    exit 0
  fi
  say 'the clone has failed: making a dump instead'
fi

[ -z "$no_mysqldump" ] || give_up "the clone has failed (its log says why), and $no_mysqldump"
rm -rf "$COPY" "$JOB/recipient"
make_data "$COPY" >"$LOG" 2>&1 || broken
start_private "$COPY"
load_zones # an event names its time zone
# the Job starts again after a crash, so it needs no redo log
own 'SET GLOBAL super_read_only = OFF, GLOBAL max_allowed_packet = 1073741824, GLOBAL innodb_strict_mode = OFF; ALTER INSTANCE DISABLE INNODB REDO_LOG'
own "$(allow_old_foreign_keys)"
load_dump
copy_accounts
note_losses
# without any transaction, the other members would take this one for empty
executed=${executed:-$FOLLOW_GROUP:1}
own "SET GLOBAL gtid_purged = $(quoted "$executed"); ALTER INSTANCE ENABLE INNODB REDO_LOG"
own "SELECT JSON_OBJECT('restored', JSON_OBJECT('message', LEFT($(quoted "Copied $source_host by a dump.$notes"), 900)))"
printf '%s' "$answer" >"$JOB/outcome"
stop_private
printf '%s\n' "$executed" >"$JOB/promised"
say "the copy is complete.$notes"
