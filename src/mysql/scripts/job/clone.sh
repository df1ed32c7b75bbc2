#!/usr/bin/env bash
# Clones a running server into copy/, and checks that the copy can be restored. A temporary mysqld runs
# CLONE, which neither stops nor reconfigures the donor. The donors are the members in job/donors, or an
# external server given by DONORS, CLONE_USER and CLONE_PASSWORD. CLONE_MIB_PER_SECOND limits its speed.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/job.sh"
# The folder with the members' ca.crt. It is not mounted if donors cannot be verified (docs/adr/0024).
TRUST=${TRUST:-/etc/mysql-trust}
# How many seconds to wait while all donors are busy. A donor serves one clone at a time.
BUSY=3600
# How many seconds to wait for a donor that does not respond. CLONE itself would wait for five minutes.
SILENT=${SILENT:-60}
# How many seconds to wait for a new CA to reach both this pod and a donor.
ROTATION=$((5 * SILENT))
# The number of interrupted clones after which the script gives up.
MOST_CUT=3
# The exit status of `fits` if the donor responds, but its data is incompatible.
UNFIT=2
# The data directory of the Job's mysqld that runs CLONE.
RECIPIENT=$JOB/recipient
started=$(time_of -1)
# True if the donor is an external server, and not a member.
is_foreign() { [ -n "${CLONE_USER:-}" ]; }

can_clone || give_up "MySQL $MYSQLD_VERSION cannot be copied while it runs: this needs 8.0.17 or later"
keep_off_data
! restored || exit 0
tls=(--ssl-mode=REQUIRED) clone_tls=''
if is_foreign; then
  # shellcheck disable=SC2153 # The Job sets DONORS.
  IFS=, read -r -a donors <<<"$DONORS"
  user=$CLONE_USER password=$CLONE_PASSWORD ca=${CLONE_CA:-}
else
  mapfile -t donors <"${DONORS_FILE:-$JOB/donors}"
  user=mysql_replication password=$(<"$CREDENTIALS/replication-password")
  ca=''; [ ! -d "$TRUST" ] || ca=$TRUST/ca.crt
fi
# If clone_ssl_ca is set, CLONE verifies the donor's certificate on each of its connections.
[ -z "$ca" ] || tls=(--ssl-mode=VERIFY_CA --ssl-ca="$ca") clone_tls="SET GLOBAL clone_ssl_ca = $(quoted "$ca");"
[ -n "${donors:-}" ] || give_up "there is no member whose data could be copied"
(umask 077; lines '[client]' "user = $(quoted "$user")" "password = $(quoted "$password")" >"$RUN/donor.cnf")
fixed=$(fixed_variables)

# Overrides the donor's global settings that could truncate a result (src/mysql/sql/session-init-sql.ts). The
# clone account may set only variables that need no privilege.
preamble="SET sql_select_limit = 18446744073709551615, sql_big_selects = ON, max_execution_time = 0, sql_mode = '', long_query_time = 31536000"

# --- Functions for one donor, given by `host` and `port`. On failure, they set `trouble` to the reason.

# ask QUERY: Runs a query on the donor, and sets `answer` to its output. The timeout is needed because a hung
# server still accepts connections.
ask() {
  answer=$(timeout 10 "$MYSQL" --defaults-file="$RUN/donor.cnf" --host="$host" --port="$port" --protocol=TCP "${tls[@]}" --init-command="$preamble" \
    --default-character-set=utf8mb4 --connect-timeout=5 --batch --skip-column-names --execute="$1" 2>&1) || { trouble=${answer:-it does not answer}; return 1; }
}
# Checks that the donor's data is compatible. CLONE itself compares these variables too late or not at all.
fits() {
  local name value own query="SHOW GLOBAL VARIABLES WHERE Variable_name IN ('collation_server', 'character_set_server'"
  ask "$query, 'character_set_filesystem', 'innodb_data_file_path', 'innodb_page_size', 'lower_case_table_names',
'innodb_native_foreign_keys')" || return
  settings='' native_keys=''
  while IFS=$'\t' read -r name value; do
    case $name in
      # Adopt the donor's character sets, which must match only during the clone.
      character_set_*|collation_*) settings+="SET GLOBAL $name = $(quoted "$value");" ;;
      innodb_native_foreign_keys) native_keys=$value ;;
      *)
        own=${fixed#*"$name="}; own=${own%%$'\n'*}
        [ "$value" = "$own" ] || {
          trouble="$name is $value there and $own here. It is fixed with the data: make this Mysql anew with $name: \"$value\" in spec.config"
          return "$UNFIT"
        }
        ;;
    esac
  done <<<"$answer"
  is_foreign || return 0
  # This query finds only tables that the clone account may see.
  ask "$bad_table" || return
  trouble=$answer; [ -z "$trouble" ] || return "$UNFIT"
}
# A query that describes the first table that prevents a migration. CLONE leaves non-InnoDB tables empty, and
# Group Replication rejects writes to a table without a primary key or a NOT NULL unique key.
bad_table="SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, IF(ENGINE = 'InnoDB', ' has no primary key: give it one',
CONCAT(' is a table of ', ENGINE, ', whose rows cannot be copied: ALTER TABLE ', TABLE_SCHEMA, '.', TABLE_NAME, ' ENGINE = InnoDB')))
$TABLES AND TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema')
AND (ENGINE NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE') OR ENGINE = 'InnoDB'
AND (TABLE_SCHEMA, TABLE_NAME) NOT IN (SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS
WHERE NON_UNIQUE = 0 GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE) <> 'YES')) LIMIT 1"
copy() {
  local client follower done=''
  rm -rf "$COPY"
  [ -d "$RECIPIENT" ] || make_data "$RECIPIENT" >"$LOG" 2>&1 || broken
  rm -f "$MAY_IDLE"
  is_running || start_private "$RECIPIENT"
  sql 2>"$RUN/said" < <(
    lines "SET SESSION sql_mode = '';" "SET GLOBAL clone_valid_donor_list = $(quoted "$host:$port");" "$settings" "$clone_tls" \
      "${CLONE_MIB_PER_SECOND:+SET GLOBAL clone_max_data_bandwidth = $CLONE_MIB_PER_SECOND;}" \
      "CLONE INSTANCE FROM $(quoted "$user")@$(quoted "$host"):$port IDENTIFIED BY $(quoted "$password") DATA DIRECTORY = $(quoted "$COPY") REQUIRE SSL;"
  ) & client=$!
  follow & follower=$!
  ! wait "$client" || done=yes
  kill "$follower" 2>/dev/null || :
  if wait "$follower" 2>/dev/null; then trouble='it has vanished'; else trouble=$(<"$RUN/said"); fi
  # Error 2013 (lost connection) means that the Job's mysqld itself has exited.
  [[ $trouble != 'ERROR 2013 '* ]] || broken
  [ -n "$done" ]
}
# Logs the progress of the clone. If the donor stops responding, kills the Job's mysqld and returns.
follow() {
  local copied last='' total='' moved=$SECONDS
  while pause "$LOOK"; do
    copied=$(du -sm "$COPY" 2>/dev/null) || continue
    copied=${copied%%[!0-9]*}
    # This file stores performance_schema.clone_progress. The fifth field of its third line is the estimated
    # size.
    [ -n "$total" ] || { read -r _; read -r _; read -r _ _ _ _ total _; } 2>/dev/null <"$COPY/#clone/#view_progress" || :
    if [ "$copied" != "$last" ]; then
      say "copied $copied${total:+ of $((total / 1048576))} MiB"
      last=$copied moved=$SECONDS
    elif ask 'DO 0'; then moved=$SECONDS
    elif [ $((SECONDS - moved)) -ge "$SILENT" ]; then kill -KILL "$mysqld_pid"; return; fi
  done
}
# final STATUS: True if the failure is permanent, so that a retry would not help. Only MySQL's error numbers
# are matched in `trouble`.
final() {
  [ "$1" != "$UNFIT" ] || return 0
  case $trouble in
    *' 386'[4-8]' '*|*' 3870 '*|*' 3873 '*) ;;
    # Login, privilege and plugin errors are permanent only for an external donor. Members are set up for
    # cloning, and apply a new password within seconds.
    *' 1045 '*|*' 1227 '*|*' 1524 '*) is_foreign ;;
    *) return 1 ;;
  esac
}
is_unverified() { [ -n "$clone_tls" ] && [[ $trouble = *' 2026 '* ]]; }
way_out() {
  ! is_unverified || echo ". A member must present a valid certificate of the CA in the Secret $CLUSTER-certificate: its log says why it does not"
  is_foreign || return 0
  case $trouble in
    # MySQL 8.4 may also reject the login of an unknown user with error 1524.
    *' 1045 '*|'ERROR 1524 '*) echo '. Check the Secret that spec.restore.server names' ;;
    *' 1227 '*) ask "SELECT CONCAT('''', REPLACE(CURRENT_USER(), '@', '''@'''), '''')" && echo " Run there: GRANT BACKUP_ADMIN ON *.* TO $answer" ;;
    *' 1524 '*) echo " Run there: INSTALL PLUGIN clone SONAME 'mysql_clone.so'" ;;
    *' 3864 '*) echo ' Set spec.image to the version of the donor' ;;
  esac
}

# --- Try the donors in turn, until one clone completes.
discard_copy
rm -rf "$RECIPIENT" "$JOB/facts"
cut=0 since=$SECONDS rest=1
while :; do
  patience=$SILENT hopeless=yes
  for donor in "${donors[@]}"; do
    # The host must be a name or an IPv4 address, because CLONE does not accept an IPv6 address.
    host=${donor%:*} port=${donor##*:}
    [[ $port =~ ^[0-9]+$ ]] || give_up "$donor is not HOST:PORT${CLONE_USER:+: correct spec.restore.server.host}"
    say "copying the data of $donor"
    if fits && copy; then break 2; else status=$?; fi
    # After error 1040 (too many connections) from a member, try its administrative port.
    if [[ -z ${CLONE_USER:-} && $trouble = *' 1040'[\ :]* ]]; then
      port=$(admin_port_of "$port") crowded=$trouble
      if ! fits; then trouble=$crowded; elif copy; then break 2; fi
    fi
    say "no copy from $donor: $trouble"
    : >"$MAY_IDLE"
    final "$status" || hopeless=''
    ! is_unverified || patience=$((patience > ROTATION ? patience : ROTATION))
    [[ $trouble != *' 3634 '* ]] || patience=$BUSY
    if [ -e "$COPY" ]; then cut=$((cut + 1)) since=$SECONDS; fi
  done
  if [ -n "$hopeless" ] || [ "$cut" -ge "$MOST_CUT" ] || [ $((SECONDS - since)) -ge "$patience" ]; then
    give_up "no copy from $donor: $trouble$(way_out)"
  fi
  pause "$rest"; rest=$((rest * 2 < 60 ? rest * 2 : 60))
done
# Round the time up to the next second, so that no transaction in the copy is later.
printf -v now '%(%s)T' -1; moment=$(time_of $((now + 1)))
kill -KILL "$mysqld_pid"; { wait "$mysqld_pid" || :; } 2>/dev/null
rm -rf "$RECIPIENT"

# --- Check the copy.
say 'starting a server on the copy'
start_private "$COPY"
[ -z "$native_keys" ] || own "$(copy_key_statements "$native_keys")"
if is_foreign; then
  own "$bad_table"; [ -z "$answer" ] || give_up "$answer"
  # An external source may have no GTIDs. Add one, because the other members would otherwise consider this
  # member empty, and not clone it.
  own "SELECT IF(@@gtid_executed = '', CONCAT('SET GTID_NEXT = ''', IFNULL(NULLIF('${FOLLOW_GROUP:-}', ''), UUID()), ':1''; BEGIN; COMMIT'), 'DO 0')"
  own "$answer"
else
  check_copy # For an external donor, adopt.sh runs this check next.
  give_merge_files
  own "SELECT CONCAT(HEX(TABLE_SCHEMA), '.', HEX(TABLE_NAME), ':', ENGINE) $OTHER_TABLES ORDER BY 1"; others=${answer//$'\n'/,}
fi
own "SELECT REPLACE(@@gtid_executed, '\n', '')"; executed=$answer
stop_private
! is_foreign || lines "$executed" >"$JOB/promised"
write_facts "$fixed" "GTID_EXECUTED=$executed" "TIME=$moment" "STARTED=$started" "DISCARDED=${discarded:-0}" "OTHER_ENGINES=${others:-}"
say 'the copy is complete'
