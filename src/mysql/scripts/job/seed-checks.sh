# shellcheck shell=bash
# The preflight checks of spec.follow. One message names every obstacle, so that nobody has to find them one by one.
MYSQLDUMP=${MYSQL}dump
PRIVILEGES=(SELECT 'SHOW VIEW' TRIGGER EVENT 'LOCK TABLES' 'REPLICATION SLAVE' 'REPLICATION CLIENT')
declare -A theirs=()
obstacles=() granted='' no_mysqldump=''
command -v "$MYSQLDUMP" >/dev/null || no_mysqldump='spec.image has no mysqldump: choose an image that has it'

check_source() {
  local index message
  read_variables
  check_version
  check_log
  check_privileges
  check_settings
  check_replay_variables
  check_zone
  check_tables
  check_accounts
  may_clone || [ -z "$no_mysqldump" ] || obstacles+=("It cannot be cloned, and $no_mysqldump")
  [ "${#obstacles[@]}" != 0 ] || return 0
  message="$source_host cannot be followed yet."
  for index in "${!obstacles[@]}"; do message+=" ($((index + 1))) ${obstacles[index]}."; done
  give_up "$message"
}

read_variables() {
  local name value advice='Check spec.follow.host and port, and that it accepts TLS'
  if ! ask_source "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('version', 'log_bin', 'gtid_mode', 'binlog_format', 'partial_revokes',
    'lower_case_table_names', 'log_slave_updates', 'log_replica_updates', 'time_zone', 'system_time_zone'$(printf ", '%s'" "${REPLAY_VARIABLES[@]}"))"; then
    case $(error_number "$answer") in
      1045 | 1524) advice='Check the Secret that spec.follow.credentialsSecret names' ;;
      2026) [ -z "$source_ca" ] || advice='Its certificate must come from the CA in spec.follow.caSecret' ;;
    esac
    give_up "no connection to $source_host:$source_port: ${answer:-it does not answer}. $advice"
  fi
  while IFS=$'\t' read -r name value; do theirs[$name]=$value; done <<<"$answer"
  their_version=${theirs[version]%%[!0-9.]*}
}

check_version() {
  if [[ ${theirs[version]} = 5.* || ${theirs[version]} = *MariaDB* ]]; then # the other checks would fail there
    give_up "$source_host runs ${theirs[version]}, and only MySQL 8.0 or later can be followed: use kubectl mysql import instead"
  elif ! can_replicate_from "$their_version"; then
    obstacles+=("It runs MySQL $their_version, and this is $MYSQLD_VERSION: set spec.image to its series or the next one")
  fi
}

check_log() {
  [ "${theirs[log_bin]}" = ON ] || obstacles+=('It has no binary log: turn on log_bin')
  [ "${theirs[gtid_mode]}" = ON ] ||
    obstacles+=('It has no GTIDs: set enforce_gtid_consistency = ON, then gtid_mode to OFF_PERMISSIVE, ON_PERMISSIVE and ON, in this order')
  [ "${theirs[binlog_format]:-ROW}" = ROW ] || obstacles+=("Its binlog_format is ${theirs[binlog_format]}: set it to ROW, and reconnect its clients")
  [ "${theirs[log_replica_updates]:-${theirs[log_slave_updates]:-}}" = ON ] ||
    ! ask_source 'SELECT 1 FROM performance_schema.replication_connection_configuration' || [ -z "$answer" ] ||
    obstacles+=('It is a replica that does not log what it applies: turn on log_replica_updates')
  if ask_source "$(MYSQLD_VERSION=$their_version log_status)" --vertical --column-names && [[ $answer =~ Binlog_(Do|Ignore)_DB:\ [^[:space:]] ]]; then
    obstacles+=('Its binary log leaves out databases: remove binlog_do_db and binlog_ignore_db')
  fi
}

check_privileges() {
  local line privilege missing='' LC_ALL=C
  ask_source 'SHOW GRANTS' || give_up "SHOW GRANTS fails on $source_host: $answer"
  while IFS= read -r line; do
    if [[ $line =~ ^GRANT\ ([^\`]*)\ ON\ \*\.\*\ TO ]]; then granted+=",${BASH_REMATCH[1]//, /,},"
    elif [[ $line =~ ^REVOKE\ [^\`]*(SELECT|TRIGGER|EVENT)[^\`]*\ ON\ (.*)\ FROM && ${BASH_REMATCH[2]} != @(\`sys\`|\`mysql\`).* ]]; then
      obstacles+=("$source_user may not read all of ${BASH_REMATCH[2]}: grant what was revoked there")
    fi
  done <<<"$answer"
  for privilege in "${PRIVILEGES[@]}"; do [[ $granted = *",$privilege,"* ]] || missing+="${missing:+, }$privilege"; done
  if [ -n "$missing" ] && ask_source "SELECT CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')"; then
    obstacles+=("Privileges are missing, so some checks may be incomplete: GRANT $missing ON *.* TO $answer")
  fi
  [ "${#source_password}" -le 32 ] || obstacles+=('Replication takes passwords of at most 32 bytes: give the account a shorter one')
}

is_on() { [[ $(<"$CONFIG/init.cnf") = *"$1 = ON"* ]]; }
check_settings() {
  [[ $(fixed_variables) = *"lower_case_table_names=${theirs[lower_case_table_names]}"* ]] ||
    obstacles+=("Its table names compare differently: create this Mysql again with lower_case_table_names: \"${theirs[lower_case_table_names]}\" in spec.config")
  [ "${theirs[partial_revokes]:-OFF}" = OFF ] || is_on partial_revokes || obstacles+=('It has partial revokes: set partial_revokes: true in spec.config')
}

check_replay_variables() {
  local name value wanted=''
  { echo '[mysqld]'; own_settings; } >"$RUN/own.cnf"
  while IFS='=' read -r name value; do
    case $value in TRUE) value=ON ;; FALSE) value=OFF ;; '(No default value)') value='' ;; esac
    # check_settings and check_tables cover two of these, and accounts are not replicated
    [[ $name = @(partial_revokes|default_storage_engine|automatic_sp_privileges) || ${value,,} = "${theirs[$name],,}" ]] || wanted+="${wanted:+, }$name: \"${theirs[$name]}\""
  done < <(values_in "$RUN/own.cnf" "${REPLAY_VARIABLES[@]}")
  [ -z "$wanted" ] || obstacles+=("Its DDL would give other values or tables here: set $wanted in spec.config")
}

# DDL that is logged in the zone SYSTEM is applied in ours. An abbreviation does not tell a zone, so the clocks are compared, in each week of a TIMESTAMP
check_zone() {
  local times='' time there here now example=''
  [ "${theirs[time_zone]}" = SYSTEM ] || return 0
  printf -v now '%(%s)T' -1
  for ((time = 86400; time < 2 ** 31 - 86400; time += 7 * 86400)); do times+=${times:+,}$time; done
  ask_source "SELECT t, FROM_UNIXTIME(t) FROM JSON_TABLE('[$times]', '\$[*]' COLUMNS (t INT PATH '\$')) AS times ORDER BY t LIMIT 9999" ||
    { obstacles+=("A check has failed: ${answer:-timeout}"); return; }
  while IFS=$'\t' read -r time there; do
    printf -v here '%(%F %T)T' "$time"
    [ "$here" != "$there" ] || continue
    example="$there there is $here here"
    [ "$time" -lt "$now" ] || break
  done <<<"$answer"
  [ -z "$example" ] || obstacles+=("Its system time zone (${theirs[system_time_zone]}) is not ours, so DDL would shift times ($example): set TZ in \
spec.podTemplate.env to the name of its zone, or set its time_zone to a name or an offset and reconnect its clients")
}

name_some() { # name_some NAME FROM…: sets `answer` to the first of these names, and how many more there are. Fails when there is none
  ask_source "SELECT CONCAT(SUBSTRING_INDEX(GROUP_CONCAT($1 ORDER BY $1 SEPARATOR ', '), ', ', 8), IF(COUNT(*) > 8, CONCAT(' and ', COUNT(*) - 8, ' more'), ''))
    $2 HAVING COUNT(*) > 0" || { [[ $granted != *,SELECT,* ]] || obstacles+=("A check has failed: ${answer:-timeout}"); return 1; }
  [ -n "$answer" ]
}
check_tables() {
  local name="CONCAT(TABLE_SCHEMA, '.', TABLE_NAME)"
  ! name_some "$name" "$BASE_TABLES AND ENGINE <> 'InnoDB'" || obstacles+=("A group needs InnoDB tables: run ALTER TABLE … ENGINE = InnoDB on $answer")
  ! name_some "$name" "$BASE_TABLES AND (TABLE_SCHEMA, TABLE_NAME) NOT IN (SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS
    WHERE NON_UNIQUE = 0 GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE) <> 'YES')" ||
    obstacles+=("A group needs a primary key in every table: add one to $answer")
}

check_accounts() {
  local way='change them to caching_sha2_password'
  at_least 8.4.0 || return 0
  if ! at_least 9.0.0; then ! is_on mysql_native_password || return 0; way+=', or set mysql_native_password: true in spec.config'; fi
  ! name_some "CONCAT(user, '@', host)" "FROM mysql.user WHERE plugin = 'mysql_native_password' AND authentication_string <> '' AND $USER_ACCOUNTS" ||
    obstacles+=("These accounts use mysql_native_password and could not log in here: $answer: $way")
}

may_clone() {
  [[ $granted = *,BACKUP_ADMIN,* ]] && can_clone_from "$their_version" &&
    ask_source "SELECT 1 FROM information_schema.PLUGINS WHERE PLUGIN_NAME = 'clone' AND PLUGIN_STATUS = 'ACTIVE'" && [ -n "$answer" ]
}
