# shellcheck shell=bash
# What the scripts of a Job share: the folders on its volume, and a private server, which only they can reach. It uses as little memory as
# the work allows, changes nothing by itself, and knows of spec.config little more than init.cnf has.
. "$SCRIPTS/memory.sh"
. "$SCRIPTS/server.sh"
JOB=$VOLUME/job   # where the containers of a Job leave each other what they found out
COPY=$VOLUME/copy # the data, until it is whole
LOG=$RUN/mysqld.log
UNFINISHED='#clone/#status_fix' # in a clone, until its first start
. "$SCRIPTS/replay.sh"
. "$SCRIPTS/checks.sh"
# What a statement does depends on these, and the binary log does not carry them (src/mysql/config/replay-settings.ts)
REPLAY_VARIABLES=(automatic_sp_privileges block_encryption_mode default_storage_engine default_week_format div_precision_increment
  innodb_default_row_format innodb_ft_enable_stopword innodb_ft_max_token_size innodb_ft_min_token_size innodb_ft_server_stopword_table
  innodb_ft_user_stopword_table ngram_token_size partial_revokes)

empty_scratch() { # empty_scratch EXIT_CODE: as src/backup/job/scratch.ts
  case ${MYSQL_EMPTY_SCRATCH:-}:$1 in always:* | on-failure:[1-9]*) ;; *) return 0 ;; esac
  [ "$BASHPID" = $$ ] || return 0 # a subshell that is killed as it starts still has the trap
  [ ! -e "$VOLUME/data" ] || return 0
  [ -z "$mysqld_pid" ] || wait "$mysqld_pid" 2>/dev/null || :
  rm -rf "$COPY" "$JOB" || say 'data may remain on the scratch volume'
}
exit_code=0
trap 'exit_code=$?; kill -KILL $(jobs -p) 2>/dev/null || :; empty_scratch "$exit_code"' EXIT
trap 'exit 143' TERM INT
mkdir -p "$JOB"

# A pod may be lost after adopt.sh has put the data in place, and before anybody knew. Then the Job runs once more. It knows its own work by
# this file, which came into place together with the data. No database has a folder with a hyphen; the second name is that of earlier releases
restored() { [ -f "$VOLUME/data/restore-done" ] || [ -f "$VOLUME/data/restored" ]; }
keep_off_data() {
  restored || [ ! -e "$VOLUME/data" ] || [ -z "$(ls -A "$VOLUME/data")" ] ||
    give_up "the volume holds data already, and a restore never touches it: restore into a new Mysql"
}

time_of() { TZ=UTC0 printf '%(%Y-%m-%dT%H:%M:%SZ)T' "$1"; } # time_of SECONDS, or -1 for now
fixed_variables() { # NAME=VALUE, for those that are fixed with the data
  local name value
  # without a folder that exists, mysqld takes the file system for one that does not tell apart A and a
  # shellcheck disable=SC2086
  "$MYSQLD" --defaults-file="$CONFIG/init.cnf" --datadir="$JOB" --verbose --help ${MYSQLD_INIT_OPTIONS:-} | while read -r name value; do
    case $name in innodb-data-file-path | innodb-page-size | lower-case-table-names) echo "${name//-/_}=$value" ;; esac
  done
}
write_facts() { # write_facts FIXED_VARIABLES [NAME=VALUE…]
  local prefix=$'\nVAR_'
  lines "VERSION=$MYSQLD_VERSION" "${@:2}" "VAR_${1//$'\n'/$prefix}" >"$JOB/facts"
}

own_settings() { # the lines of spec.config that set one of REPLAY_VARIABLES
  local line name
  while read -r line; do
    for name in "${REPLAY_VARIABLES[@]}"; do [[ ${line%% *} != *"$name" ]] || echo "$line"; done
  done <"$CONFIG/my.cnf"
}

private_config() {
  local line
  # the variables without which the data would be others. The settings after them win
  echo "!include $CONFIG/init.cnf"
  server_options
  # only where they matter: an entry that the members refuse must not stop backups
  if [ -n "${FOLLOW_SOURCE:-}" ] || { has_log && [ ! -d "$RECORDED" ]; }; then own_settings; fi
  lines 'server_id = 1' 'skip_networking = ON' 'skip_log_bin = ON' 'super_read_only = ON' 'gtid_mode = ON' \
    'enforce_gtid_consistency = ON' 'performance_schema = OFF' 'loose_mysqlx = OFF'
  # after a crash, the Job makes its data anew
  echo 'innodb_flush_log_at_trx_commit = 0'
  if has_log; then replay_options; fi
  # the data may bring events, and channels that would fetch transactions from elsewhere
  lines 'event_scheduler = OFF' 'loose_skip_slave_start = ON' 'loose_skip_replica_start = ON'
  if can_clone; then echo 'plugin_load_add = mysql_clone.so'; fi
  # the data may bring the component, whose defaults would refuse passwords that the members take
  while read -r line; do [[ ${line%%=*} != *validate_password* ]] || echo "loose_${line#loose_}"; done <"$CONFIG/my.cnf"
  [ ! -e "$DATA/$UNFINISHED" ] || echo 'log_error_verbosity = 3' # for finish_clone
  private_memory_options
  lines "${EXTRA_CONFIG:-}"
}
start_private() { # start_private FOLDER: returns when the server on this data directory answers
  DATA=$1
  private_config >"$RUN/my.cnf"
  : >"$LOG"
  start_server >>"$LOG" 2>&1 || broken
  until sql -e 'DO 0' 2>/dev/null; do
    is_running || { finish_clone; return; }
    pause 0.2
  done
  rm -f "$RUN/accounts.sql"
}
# At a clone's first start, mysqld makes the folders of the databases, and then the files of CSV and MyISAM tables
# by TRUNCATE. It does not escape their names, and ends at one with a backtick
finish_clone() {
  if [[ $(<"$LOG") != *'Clone: Failed to TRUNCATE'* ]] || ! rm "$DATA/$UNFINISHED"; then broken; fi
  start_private "$DATA"
  empty_tables "<> 'InnoDB'"
}
own() { # own STATEMENTS [OPTION…]: the private server carries them out. Sets `answer`
  answer=$(sql --raw "${@:2}" 2>&1 < <(lines "$1")) && return
  refused "$answer"
}
refused() { # refused OUTPUT: gives up with the client's last error, but not with the statement that it prints before
  local said=$'\n'$1
  [[ $said != *'ERROR 2013 '* ]] || broken # the server has ended, as InnoDB does at damaged data
  if [[ $said = *$'\nERROR '* ]]; then said="ERROR ${said##*$'\nERROR '}"; else said=${said##*$'\n'}; fi
  give_up "the server on ${DATA##*/} says: $said"
}
stop_private() {
  kill -TERM "$mysqld_pid"
  wait "$mysqld_pid" || broken
}
# broken [WHAT HAS FAILED [ABOUT]]: gives up with the first error of the server (about that), or with the last words of what did not get so far
broken() {
  local line error='' words=''
  while IFS= read -r line; do
    lines "$line" >&2
    case $line in
      *'[ERROR]'*"${2:-}"*) error=${error:-${line#*'[ERROR] '}} ;;
      *' ['*) ;;
      *) words=$line ;;
    esac
  done <"$LOG"
  # Whoever may read the status need not know the data: no statement, which may hold the hash of a password, and no value of a row
  error=${error%%' on query. Default database: '*}
  [[ $error != *"Duplicate entry '"*"' for key "* ]] || error="${error%%"Duplicate entry '"*}Duplicate entry for key ${error##*"' for key "}"
  [ "$(memory_kills)" = 0 ] || error='it needed more memory than the limit, spec.resources.limits.memory'
  give_up "${1:-mysqld failed on ${DATA##*/}}: ${error:-${words:-it was killed}}"
}
