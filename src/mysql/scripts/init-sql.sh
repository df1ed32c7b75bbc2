#!/usr/bin/env bash
# Runs the files of spec.initSql on the primary, and prints how far it is (src/controller/facts/init-sql.ts). A file is recorded in a replicated table
# before it starts, so it never starts twice, whenever this script or the server ends. The row without a file name stands for the whole.
set -euo pipefail
shopt -s nullglob
. "${BASH_SOURCE%/*}/env.sh"
LC_ALL=C # the order of the files, and text as bytes
RECORD=mysql_operator.init_sql

query() { sql --raw -e "SET sql_mode = ''; $1"; }
finish() { echo "$*"; exit 0; }
set_state() { query "UPDATE $RECORD SET state = '$2', error = $(quoted "${3:-}") WHERE file = $(quoted "$1")"; } # set_state FILE STATE [ERROR]
text_of() { case $1 in *.gz) gzip -dc ;; *) cat ;; esac <"$INIT_SQL/$1"; }
statements_of() { # as `mysql < file` reads them: --binary-mode would keep the CR of each CRLF. A file with NUL is binary, and stays as it is
  local line
  [ "$(text_of "$1" | tr -dc '\0' | wc -c)" = 0 ] || { text_of "$1"; return; }
  text_of "$1" | while IFS= read -r line || [ -n "$line" ]; do printf '%s\n' "${line%$'\r'}"; done
}

open_record() { # sets `whole`: pending, completed or skipped
  local exists tables=0
  exists=$(query "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${RECORD%.*}' AND TABLE_NAME = '${RECORD#*.}'")
  [ -n "$exists" ] || query "CREATE DATABASE IF NOT EXISTS ${RECORD%.*}; CREATE TABLE IF NOT EXISTS $RECORD (file VARCHAR(253) PRIMARY KEY,
    state VARCHAR(16) NOT NULL, error VARCHAR(600) NOT NULL DEFAULT '') ENGINE = InnoDB CHARACTER SET ascii COLLATE ascii_bin"
  whole=$(query "SELECT state FROM $RECORD WHERE file = ''")
  if [ -z "$whole" ]; then
    # a new volume that has joined a group holds the data of that group
    [ ! -s "$NEW_DATA" ] || tables=$(query "SELECT COUNT(*) FROM information_schema.TABLES
      WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', '${RECORD%.*}')")
    if [ -e "$NEW_DATA" ] && [ "$tables" = 0 ]; then whole=pending; else whole=skipped; fi
    query "INSERT INTO $RECORD (file, state) VALUES ('', '$whole')"
  fi
  rm -f "$NEW_DATA"
  # a backup may have been taken before the last file
  if [ "$whole" = pending ] && { [ -f "$DATA/restore-done" ] || [ -f "$DATA/restored" ] || [ "$when" = never ]; }; then whole=skipped; set_state '' skipped; fi
}

check_file() {
  local line number=0 unlogged='(sql_log_bin|gtid_purged)`?[[:space:]]*:?='
  case $1 in *.sql | *.sql.gz) ;; *) finish "misnamed $1" ;; esac
  text_of "$1" >/dev/null 2>&1 || finish "unreadable $1"
  while read -r line || [ -n "$line" ]; do
    number=$((number + 1)) line=${line,,}
    case $line in --* | \#* | insert* | \(*) ;; *) [[ ! $line =~ $unlogged ]] || finish "unlogged $1 $number" ;; esac
  done < <(text_of "$1")
}

run_file() {
  local said error='' pattern=$'ERROR( [0-9]+)?( \\([0-9A-Z]{5}\\))?( at line [0-9]+)?: ([^\n]*)'
  query "INSERT INTO $RECORD (file, state) VALUES ($(quoted "$1"), 'started')"
  echo "running $1"
  # --binary-mode turns off the client's commands, such as `system`, except for DELIMITER
  if said=$(statements_of "$1" | sql --binary-mode --comments --skip-reconnect --local-infile=0 --max-allowed-packet=1G \
    ${database:+"--database=$database"} 2>&1 >/dev/null); then
    set_state "$1" completed
    return
  fi
  if [[ $said =~ $pattern ]]; then
    error="error${BASH_REMATCH[1]}${BASH_REMATCH[2]}${BASH_REMATCH[3]}"
    [ "$INIT_SQL_KIND" = Secret ] || error+=": ${BASH_REMATCH[4]:0:500}" # MySQL quotes statements and values
    error=${error//[^ -~]/?}
  fi
  set_state "$1" failed "$error"
  finish "failed $1 $error"
}

[ -e "$CONFIG/init-sql" ] && [ "$(query 'SELECT @@global.super_read_only')" = 0 ] || exit 0
read -r when database <"$CONFIG/init-sql"
open_record
[ "$whole" = pending ] || finish "$whole"

files=("$INIT_SQL"/.[!.]* "$INIT_SQL"/*) due=()
[ "${#files[@]}" != 0 ] || finish missing
for file in "${files[@]##*/}"; do
  found=$(query "SELECT CONCAT(state, ' ', error) FROM $RECORD WHERE file = $(quoted "$file")")
  case $found in
    '') check_file "$file"; due+=("$file") ;;
    completed*) ;;
    *) finish "failed $file ${found#* }" ;;
  esac
done
if [ "$when" = after-users ]; then # src/mysql/users.ts writes this attribute last
  [ "$(query "SELECT JSON_LENGTH(ATTRIBUTE, '\$.users.refused') FROM information_schema.USER_ATTRIBUTES
    WHERE USER = 'mysql_operator' AND HOST = '%'")" = 0 ] || finish waiting
fi
sql ${database:+"--database=$database"} -e 'DO 0' 2>/dev/null || finish waiting
for file in ${due[@]+"${due[@]}"}; do run_file "$file"; done
set_state '' completed
finish completed
