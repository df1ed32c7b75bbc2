#!/usr/bin/env bash
# Initialises the data directory if there is none. It is built in a temporary folder and then renamed, so this
# script can be killed at any moment, and the next start begins again.
#
# An existing data directory is never changed. The script fails if this MySQL version cannot open it, because
# some versions damage it in the attempt so that no version can (seen with 8.0.15 and 5.7.22 on data of
# 8.0.31).
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/server.sh"
if [ -d "$DATA/mysql" ]; then
  found=$(data_version); steps=$(steps_from "$found")
  trouble="its volume holds data of MySQL $found, which MySQL $MYSQLD_VERSION cannot open"
  [ -z "$steps" ] || give_up "$trouble: upgrade to ${steps//$'\n'/, then to } first"
  can_open "$found" || give_up "$trouble: put back an image of $found or later. If the other members are older and ONLINE, delete this volume claim" \
    'and this pod instead: its data are lost, and the new member gets theirs'
  # The agent keeps this marker (src/agent/adapters/tables/find-hashing-in-tables.ts). It means nothing once
  # the data is upgraded.
  [ ! -e "$DATA/md5-in-tables" ] || has_builtin_md5 || (MYSQLD_VERSION=$found; ! has_builtin_md5) ||
    give_up "$trouble: a table's definition uses MD5() or SHA1(). Put back an image of $found, and see status.classicHashingUses"
  exit 0
fi
if [ -e "$DATA" ] && [ -n "$(ls -A "$DATA")" ]; then
  give_up "$DATA holds files but no MySQL data: not touching it. Put the data back, or save these files and empty the volume."
fi
say "making a new data directory"
rm -rf "$DATA.new" # An interrupted start may have left this folder.
if { new_data_key_statements; zone_statements; } >"$RUN/start.sql" && make_data "$DATA.new" --init-file="$RUN/start.sql"; then
  : >"$DATA.new/$ZONES_MARKER"
else
  say "no named time zones were loaded: that needs $ZONEINFO and mysql_tzinfo_to_sql in the image"
  rm -rf "$DATA.new"
  new_data_key_statements >"$RUN/start.sql"
  make_data "$DATA.new" --init-file="$RUN/start.sql"
fi
# This marker makes the agent run spec.initSql (src/agent/adapters/init-sql/run-files-and-record-progress.ts).
[ -z "${INIT_SQL_KIND:-}" ] || : >"$DATA.new/init-sql-due"
# Without auto.cnf, each server generates its own server_uuid at its first start.
rm -f "$DATA.new/auto.cnf"
sync_volume
[ ! -e "$DATA" ] || rmdir "$DATA"
mv "$DATA.new" "$DATA"
sync_volume
say "data directory is ready"
