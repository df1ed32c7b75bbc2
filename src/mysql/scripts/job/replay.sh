# shellcheck shell=bash
# Carries out the log that `backup fetch` has laid on the volume: the private server (job.sh) reads it as if a replication source had sent it.
LOOK=${LOOK:-5} # seconds between two lines about the progress
RECORDED=$JOB/settings # of the members that wrote the log (src/backup/restore/lay-settings.ts). Without it, those of this Mysql apply

has_log() { [ -e "$JOB/log/relay-restore.000001" ]; }
# Without the second line, all that a member with our own server_id has committed would be skipped, without a word. Without the third one, a table
# that a client could only make with innodb_strict_mode=OFF would end the replay
replay_options() {
  local line
  lines "relay_log = $JOB/log/relay" 'replicate_same_server_id = ON' 'innodb_strict_mode = OFF'
  echo 'max_heap_table_size = 16G' # a session may have raised it
  echo 'max_allowed_packet = 1G'   # it limits the results of functions in DDL
  # where a member made an InnoDB table in place of a disabled engine, the log still names that engine
  while read -r line; do [[ $line != disabled_storage_engines* ]] || echo "$line"; done <"$CONFIG/my.cnf"
  [ ! -d "$RECORDED" ] || lines "$(<"$RECORDED/static.cnf")"
  # spec.restore.allowMissingRows: the log may change those rows. Each would get a warning
  [ ! -e "$JOB/missing-rows" ] || lines loose_{slave,replica}_exec_mode=IDEMPOTENT log_error_verbosity=1
}

load_zones() { # the log names the time zone of each session, and the backup may be older than the zones
  local statements
  own "SELECT $HAS_ZONES"
  [ "$answer" = 0 ] && statements=$(zone_statements) || return 0
  own "SET GLOBAL super_read_only = OFF; $statements SET GLOBAL super_read_only = ON;"
}
# A backup has only InnoDB's rows, and a restart empties MEMORY tables, so the log may not fit the other tables.
# The server's error does not spell every name. So they are all left out, those of MEMORY first, and an error that
# stays is another table's
leave_out() { # sets `ignored`. Fails when that cannot help
  own "SELECT 1, @@gtid_executed $OTHER_TABLES LIMIT 1"
  [ "$answer" = "$stuck_at" ] || tries=0
  stuck_at=$answer tries=$((tries + 1))
  [ -n "$answer" ] && ((tries < 5)) || return
  ((tries < 3)) || { engines="<> 'InnoDB'"; cp "$JOB"/{emptied,outcome}; }
  empty_tables "$engines" # or rows would stay that the log deletes
  ignored=$emptied
}
open_channel() { # on the files that are there. Sets `files`
  files=("$JOB"/log/relay-restore.[0-9]*)
  lines "${files[@]}" >"$JOB/log/relay-restore.index"
  own "$(replay_channel "${files[0]##*/}")"
}
# When one of a file's last transactions fails, the server may note the start of the next file as its position, and cannot resume from there.
# So the channel begins anew with the oldest file that is left, and skips by GTID what it has
rewind() {
  # the reset deletes the files that it finds
  rm -rf "$JOB/log.kept"; mv "$JOB/log" "$JOB/log.kept"; mkdir "$JOB/log"
  own "$(forget_sources) FOR CHANNEL 'restore'"
  rm -r "$JOB/log"; mv "$JOB/log.kept" "$JOB/log"
  open_channel
}
# The server can tolerate errors only in all tables at once. So the rows of these tables are left out, and only up to the next statement, which may
# give their names to InnoDB tables
resume() { # with `ignored`. Sets `statements`: the GTIDs before which the server stops by itself
  statements=''
  if [ -n "$ignored" ]; then
    own "SELECT GTID_SUBTRACT($(quoted "$(<"$JOB/statements")"), @@gtid_executed)"; statements=${answer//$'\n'}
  fi
  : >"$LOG"
  # shellcheck disable=SC2016 # the quotes are SQL
  verbatim "$(resume_replay "$ignored")${statements:+ UNTIL SQL_BEFORE_GTIDS = '$statements'} FOR CHANNEL 'restore'"
}

# How many threads have something to do. The others say what they wait for
busy_threads="SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'system user'
AND STATE NOT LIKE 'Waiting for an event from Coordinator' AND STATE NOT LIKE '%has read all relay log%'"

look() { # sets `running`, `error_number`, `source_position`, and how many bytes of the log it has `reached`. The server deletes its files one by one, so `sizes` has their lengths
  local name value file=1 position=0 size
  own "$(replay_status)" --vertical --column-names
  while IFS=: read -r name value; do
    case ${name// /} in
      Relay_Log_File) file=$((10#${value##*.})) ;;
      Relay_Log_Pos) position=${value# } ;;
      Replica_SQL_Running|Slave_SQL_Running) running=${value# } ;;
      Exec_Source_Log_Pos|Exec_Master_Log_Pos) source_position=${value# } ;;
      Last_SQL_Errno) error_number=${value# } ;;
    esac
  done <<<"$answer"
  reached=$position
  for size in "${sizes[@]:0:file-1}"; do reached=$((reached + size)); done
}
replay() { # replay GTID_SET (a literal): returns when the server has these transactions, or when the log has no more
  local running reached files sizes=() total=0 size was_busy=yes error_number source_position ignored='' statements='' wait=$LOOK told=$SECONDS
  local stuck_at='' tries=0 engines="= 'MEMORY'"
  has_log || return 0
  open_channel
  # a month has more files than one command takes
  while [ "${#sizes[@]}" -lt "${#files[@]}" ]; do mapfile -t -O "${#sizes[@]}" sizes < <(stat -c %s "${files[@]:${#sizes[@]}:1000}"); done
  for size in "${sizes[@]}"; do total=$((total + size)); done
  load_zones
  [ ! -d "$RECORDED" ] || own "$(<"$RECORDED/dynamic.sql")"
  say "replaying $((total / 1048576)) MiB"
  resume
  while own "SELECT WAIT_FOR_EXECUTED_GTID_SET($1, $wait)"; [ "$answer" != 0 ]; do
    look
    if [ "$running" != Yes ]; then
      if [ "$error_number" = 0 ] && [ -n "$statements" ]; then ignored=''
      elif [ -e "$JOB/statements" ] && leave_out; then
        say "trying again without the rows of tables with ENGINE $engines"
        wait=0.05 # more stops will follow
        [ "$source_position" != 4 ] || rewind # 4: at the start of a file
      else broken 'the log cannot be replayed' "channel 'restore'"; fi
      resume
      was_busy=yes
      continue
    fi
    [ "$wait" = "$LOOK" ] || [ $((SECONDS - told)) -gt "$LOOK" ] || continue
    told=$SECONDS
    say "replayed $((reached * 100 / total)) % of $((total / 1048576)) MiB"
    own "$busy_threads"
    [ -n "$was_busy" ] || [ "$answer" != 0 ] || break
    was_busy=${answer#0}
  done
  own "$(end_replay)"
  say 'the replay has ended'
}
