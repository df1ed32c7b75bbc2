# shellcheck shell=bash
# Publishes `rejected`: the causes of errors 3098 and 3100, which only the error log has (src/mysql/rejected-writes.ts). agent-tables.sh tells when the
# log has grown, and which tables are incompatible.
REJECTED_TICKS=${REJECTED_TICKS:-600} # how long a rejection is reported when nothing shows that its cause is gone
MOST_REJECTED=10
# MY-011541: "Table %s does not use the InnoDB storage engine", MY-011542: "Table %s does not have any PRIMARY KEY". Neither names the database.
# MY-011608: "Transaction of size %llu exceeds specified limit"
LOGGED_TABLE="SUBSTRING(LEFT(DATA, CHAR_LENGTH(DATA) - CHAR_LENGTH(SUBSTRING_INDEX(DATA, ' does not ', -1)) - 10), LOCATE('Table ', DATA) + 6)"
LOGGED_SIZE="CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(DATA, 'of size ', -1), ' ', 1) AS UNSIGNED)"
rejected_query="SELECT /*+ SET_VAR(group_concat_max_len = 8192) */ IFNULL(UNIX_TIMESTAMP(MAX(LOGGED)), 0),
  IFNULL(MAX(IF(ERROR_CODE = 'MY-011608', $LOGGED_SIZE, 0)), 0),
  IFNULL(SUBSTRING_INDEX(GROUP_CONCAT(DISTINCT CASE ERROR_CODE WHEN 'MY-011541' THEN 'engine:' WHEN 'MY-011542' THEN 'key:' END,
    HEX(LEFT($LOGGED_TABLE, 64))), ',', $MOST_REJECTED), '')
  FROM performance_schema.error_log WHERE ERROR_CODE IN ('MY-011541', 'MY-011542', 'MY-011608')"
rejected_query=${rejected_query//$'\n'/ }
declare -A rejected_tables=() # by FAULT:NAME, the tick at which it expires, or `exists`
rejected_ticks=0 rejected_size=0 rejected_size_until=0 log_read='' log_cursor=0
publish rejected '0 0'

report_rejected() {
  local table limit=0 tables=''
  rejected_ticks=$((rejected_ticks + 1))
  [ "$tick $state $role" = '0 ONLINE PRIMARY' ] && [ -z "${standalone:-}" ] || return
  [ "$log_written" = "$log_read" ] || read_rejections # both stay empty before 8.0.22, which has no such table
  for table in "${!rejected_tables[@]}"; do
    if [[ $faulty_tables, = *".${table#*:},"* ]]; then rejected_tables[$table]=exists
    elif [ "${rejected_tables[$table]}" = exists ] || [ "$rejected_ticks" -ge "${rejected_tables[$table]}" ]; then
      unset "rejected_tables[$table]"; continue
    fi
    tables+=" $table"
  done
  if [ "$rejected_size" != 0 ]; then
    ask 'SELECT @@global.group_replication_transaction_size_limit;' || return
    if ((row > 0 && row < rejected_size && rejected_ticks < rejected_size_until)); then limit=$row; else rejected_size=0; fi
  fi
  publish rejected "$(((rejected_size + 999999) / 1000000)) $limit$tables" news
}

read_rejections() {
  local table
  ask "$rejected_query AND UNIX_TIMESTAMP(LOGGED) > GREATEST($log_cursor, UNIX_TIMESTAMP() - $REJECTED_TICKS);" || return
  log_read=$log_written
  # shellcheck disable=SC2086
  set -- ${row//,/ }
  [ "${1%.*}" != 0 ] || return
  log_cursor=$1
  [ "$2" = 0 ] || rejected_size=$(($2 > rejected_size ? $2 : rejected_size)) rejected_size_until=$((rejected_ticks + REJECTED_TICKS))
  for table in "${@:3}"; do
    case ${rejected_tables[$table]-} in
      exists) continue ;;
      '') [ "${#rejected_tables[@]}" -lt "$MOST_REJECTED" ] || continue ;;
    esac
    rejected_tables[$table]=$((rejected_ticks + REJECTED_TICKS))
  done
}
