# shellcheck shell=bash
# Streams a dump of the source into the private server. mysqldump tells the GTIDs of its snapshot only under the global read lock, which managed
# services refuse. So another session locks all tables, reads the GTIDs, and lets go as soon as the snapshot has begun.
SILENT=${SILENT:-60} # seconds to wait for a source that does not answer

load_dump() { # sets `executed`
  local before line name databases=() loader
  read_definitions; before=$answer
  must_ask "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ($SYSTEM_SCHEMAS)"
  while IFS= read -r line; do [ -z "$line" ] || { printf -v name %b "$line"; databases+=("$name"); }; done <<<"$answer"
  lock_tables
  if [ "${#databases[@]}" != 0 ]; then
    stream_dump "${databases[@]}" & loader=$!
    show_progress "$loader"
    wait "$loader" || dump_failed
  fi
  exec 9>&-
  # Table locks do not hold up CREATE TABLE, and a snapshot does not cover DDL
  read_definitions
  [ "$answer" = "$before" ] || give_up "tables of $source_host were created, altered or dropped during the dump: run no DDL until the state is Following"
}
must_ask() { ask_source "$@" || give_up "$source_host says: ${answer:-nothing in time}"; }
read_definitions() {
  must_ask "SELECT COUNT(*), BIT_XOR(CRC32(CONCAT_WS(' ', HEX(TABLE_SCHEMA), HEX(TABLE_NAME), HEX(COLUMN_NAME), HEX(COLUMN_TYPE), ORDINAL_POSITION)))
    FROM information_schema.COLUMNS WHERE TABLE_SCHEMA NOT IN ($SYSTEM_SCHEMAS)"
}

# Under steady writes a read lock may never get its turn. A write lock does, but it holds up readers too, and a read-only server refuses it
lock_tables() {
  local kind row locker=''
  for kind in READ WRITE READ WRITE READ WRITE; do
    must_ask "SELECT IFNULL(CONCAT('LOCK TABLES ', GROUP_CONCAT('\`', REPLACE(TABLE_SCHEMA, '\`', '\`\`'), '\`.\`', REPLACE(TABLE_NAME, '\`', '\`\`'), '\` $kind')), 'DO 0')
      $BASE_TABLES" --raw
    [ -z "$locker" ] || wait "$locker" || :
    coproc LOCKER { exec "$MYSQL" "${source_options[@]}" --batch --skip-column-names --binary-mode --unbuffered --skip-reconnect 2>&1; }
    # shellcheck disable=SC2153
    locker=$LOCKER_PID; exec 8<&"${LOCKER[0]}" 9>&"${LOCKER[1]}"
    # wait_timeout ends the locks should this pod vanish
    printf '%s;\n' "SET sql_mode = 'NO_BACKSLASH_ESCAPES', lock_wait_timeout = 2, wait_timeout = 20" "$answer" "SELECT 'locked', @@global.gtid_executed" >&9
    read -r -t "$SILENT" row <&8 || row='it does not answer'
    if [[ $row = locked* ]]; then executed=${row#locked} executed=${executed//\\n/} executed=${executed//[[:space:]]/}; return; fi
    say "the tables are not locked yet: $row"
    kill "$locker" 2>/dev/null || :
    pause 1
  done
  give_up "the tables of $source_host cannot be locked for a moment ($row): end its long transactions, or try at a quieter time"
}

stream_dump() { # stream_dump DATABASE…
  { "$MYSQLDUMP" "${source_options[@]}" --single-transaction --set-gtid-purged=OFF --no-tablespaces --hex-blob --routines --events --skip-add-locks \
    --column-statistics=0 --max-allowed-packet=1G --verbose --databases -- "$@" 2>&1 >&4 | unlock_at_snapshot >"$RUN/dump-error"; } 4>&1 |
    sql --binary-mode --comments --max-allowed-packet=1G >/dev/null 2>"$RUN/load-error"
}
unlock_at_snapshot() { # reads what mysqldump is doing, and passes on its errors
  local line is_locked=yes
  while IFS= read -r line; do
    case $line in
      '-- Setting savepoint'*)
        [ -n "$is_locked" ] || continue
        is_locked=''
        { echo "UNLOCK TABLES; SELECT 'unlocked';" >&9 && read -r -t 20 line <&8 && [ "$line" = unlocked ]; } || { echo 'the locks were lost too early'; return 1; }
        ;;
      '-- Retrieving table structure for table '*) say "dumping ${line#*for }" ;;
      mysqldump*) echo "$line" ;;
    esac
  done
  [ -z "$is_locked" ] || { echo 'mysqldump did not tell when its snapshot began'; return 1; }
}

show_progress() { # show_progress PID: returns when it has ended
  local copied last='' moved=$SECONDS looked=$SECONDS
  while kill -0 "$1" 2>/dev/null; do
    pause 0.2
    [ $((SECONDS - looked)) -ge "$LOOK" ] || continue
    copied=$(du -sm "$COPY" 2>/dev/null) || :
    copied=${copied%%[!0-9]*} looked=$SECONDS
    if [ "$copied" != "$last" ]; then say "loaded $copied MiB"; last=$copied moved=$SECONDS
    elif source_timeout=10 ask_source 'DO 0'; then moved=$SECONDS
    elif [ $((SECONDS - moved)) -ge "$SILENT" ]; then give_up "$source_host has vanished during the dump"; fi
  done
}
dump_failed() {
  local said; said=$'\n'$(<"$RUN/load-error")
  [[ $said != *'ERROR 2013 '* ]] || broken
  said=${said##*$'\nERROR'}
  # Error 1064 follows a dump that was cut short. The text of others may quote a row, which the status must not show
  [[ $said != ' '[0-9]* || $said = ' 1064 '* ]] || { say "ERROR$said"; give_up "the dump cannot be loaded: error${said%% (*}. The log of the Job has the text"; }
  give_up "the dump of $source_host has failed: $(<"$RUN/dump-error")"
}
