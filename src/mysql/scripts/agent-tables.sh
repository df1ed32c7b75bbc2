# shellcheck shell=bash disable=SC2034
# Scans the table definitions in the background after DDL. Every member of a group publishes `table_digest` (src/mysql/table-digest.ts), and a primary
# publishes `incompatible_tables` (src/mysql/incompatible-tables.ts).
DDL_TICKS=15 # after so long without a pause in DDL, scan anyway: the counters also count temporary tables
# They count when a statement begins, also in routines and in the applier. performance_schema does not have them. Keep in step with src/mysql/agent.ts
DDL_COUNTERS="'Com_create_table', 'Com_alter_table', 'Com_rename_table', 'Com_drop_table', 'Com_create_index', 'Com_drop_index', 'Com_drop_db', 'Com_import'"
DDL_RUNS="EXISTS (SELECT 1 FROM performance_schema.metadata_locks WHERE OBJECT_TYPE = 'SCHEMA' OR OBJECT_TYPE <> 'USER LEVEL LOCK' AND LOCK_STATUS = 'PENDING')"

USER_TABLES="CAST(TABLE_SCHEMA AS BINARY) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'mysql_operator')"
hash_sql() { echo "CAST(CONV(LEFT(SHA2(CONCAT_WS(' ', $1), 256), 15), 16, 10) AS UNSIGNED)"; }
# Only what all versions spell alike. Pods of two releases compare their digests: another formula needs another name than `table_digest`
COLUMN_HASH=$(hash_sql "HEX(TABLE_SCHEMA), HEX(TABLE_NAME), HEX(COLUMN_NAME), HEX(IS_NULLABLE), COLUMN_KEY = 'PRI', COLUMN_TYPE LIKE '% unsigned%',
  ORDINAL_POSITION, HEX(IF(DATA_TYPE IN ('char', 'varchar', 'binary', 'varbinary', 'decimal'), COLUMN_TYPE, DATA_TYPE))")
# A row for each table. PRI also marks a unique key that serves as the primary key. A join of these two views can take quadratic time
TABLE_ROWS="SELECT HEX(db) AS db, HEX(name) AS name, MAX(hash) AS hash, IF(MAX(innodb), IF(MAX(keyed), NULL, 'key'), 'engine') AS fault FROM (
    SELECT CAST(TABLE_SCHEMA AS BINARY) AS db, CAST(TABLE_NAME AS BINARY) AS name, BIT_XOR($COLUMN_HASH) AS hash, MAX(COLUMN_KEY = 'PRI') AS keyed,
      NULL AS innodb FROM information_schema.COLUMNS WHERE $USER_TABLES GROUP BY 1, 2
    UNION ALL SELECT CAST(TABLE_SCHEMA AS BINARY), CAST(TABLE_NAME AS BINARY), NULL, NULL, ENGINE = 'InnoDB'
      FROM information_schema.TABLES WHERE $USER_TABLES AND TABLE_TYPE = 'BASE TABLE'
  ) AS parts GROUP BY parts.db, parts.name HAVING MAX(innodb) IS NOT NULL"
# DDL keeps its exclusive lock until its GTID counts as executed
TABLE_SCAN="SET sql_mode = '', sql_big_selects = ON, max_execution_time = 0, group_concat_max_len = 1048576, @began = NOW(3);
  $(show_generated_keys)
  SELECT @@global.gtid_executed;
  SELECT CONCAT_WS(' ', IFNULL(SUM(total), 0), IF(COUNT(*) BETWEEN 1 AND 50, GROUP_CONCAT(db, ':', total, ':', HEX(hash) ORDER BY db), '-'), HEX(BIT_XOR(hash))),
    CONCAT_WS(' ', IFNULL(SUM(faults), 0), SUBSTRING_INDEX(GROUP_CONCAT(faulty ORDER BY db), ',', 5)), IFNULL(GROUP_CONCAT(faulty ORDER BY db), '-')
    INTO @digest, @incompatible, @faulty
    FROM (SELECT db, COUNT(*) AS total, BIT_XOR(hash) AS hash, COUNT(fault) AS faults, GROUP_CONCAT(fault, ':', db, '.', name ORDER BY name) AS faulty
      FROM ($TABLE_ROWS) AS by_table GROUP BY db) AS by_database;
  SELECT @digest; SELECT @incompatible; SELECT @faulty;
  SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE OBJECT_TYPE IN ('SCHEMA', 'TABLE') AND LOCK_TYPE = 'EXCLUSIVE';
  SELECT @@global.gtid_executed;
  SELECT GREATEST(0, TIMESTAMPDIFF(MICROSECOND, @began, NOW(3)) DIV 1000)"

scan_pid='' scan_pause=0 scan_backoff=$REPEAT scanned_client='' told_digest='' told_incompatible='' faulty_tables='' log_written=''
forget_tables() { # a restart resets the counters, and a clone replaces the tables
  [ -z "$scan_pid" ] || kill "$scan_pid" 2>/dev/null
  scan_pid='' scanned_client=$client_pid ddl_count='' scanned_count='' last_scan='' table_digest='' incompatible='' scan_due=yes due_ticks=0
}
forget_tables

watch_tables() {
  [ "$state $scanned_client" = "ONLINE $client_pid" ] || forget_tables
  [ "$scan_pause" = 0 ] || scan_pause=$((scan_pause - 1))
  if [ "$state $unreachable $disk_blocker" = 'ONLINE 0 none' ] && { [ "$tick" = 0 ] || [ -n "$scan_due" ]; }; then follow_ddl; fi
  publish_tables
}

follow_ddl() {
  local before=$ddl_count executed ddl_runs
  reap scan_pid || return # first: only counters from after a scan tell that no DDL overlapped it
  read_counters || return
  if [ -z "$scan_due" ]; then
    if [ "$ddl_count" = "$before" ]; then digest_covers=$executed; else scan_due=yes due_ticks=0 incompatible=''; fi
    return
  fi
  due_ticks=$((due_ticks + 1))
  case $code in
    '') ;;
    0) take_scan; return ;;
    *) scan_pause=$scan_backoff table_digest='' incompatible=''; double scan_backoff ;;
  esac
  [ "$scan_pause" = 0 ] || return
  if [ "$ddl_count $ddl_runs" = "$before 0" ]; then scanned_count=$ddl_count
  elif [ "$ddl_count" != "$before" ] && [ "$due_ticks" -ge "$DDL_TICKS" ]; then scanned_count=''
  else return; fi
  "${CLIENT_COMMAND[@]}" -e "$TABLE_SCAN" >"$RUN/tables" & scan_pid=$!
}

read_counters() { # sets `executed`, `ddl_runs`, `ddl_count` and `log_written`. The GTIDs come first, so that all their DDL has been counted
  local name value sum=0 runs=0 counters="SHOW GLOBAL STATUS WHERE Variable_name IN ($DDL_COUNTERS, 'Error_log_latest_write')"
  [ -z "$scan_due" ] || runs=$DDL_RUNS
  ask "SELECT 'gtids', @@global.gtid_executed; $counters; SELECT 'end', $runs;" && [[ $row = gtids* ]] || return
  executed=${row#gtids} executed=${executed# }
  while read -r -t 2 name value <&8; do
    case $name in
      Com_*) sum=$((sum + value)) ;;
      end) ddl_count=$sum ddl_runs=$value; return 0 ;;
      *) log_written=$value ;;
    esac
  done
  disconnect; return 1
}

take_scan() {
  local before digest summary faulty locks after millis previous=$last_scan
  { read -r before; read -r digest; read -r summary; read -r faulty; read -r locks; read -r after; read -r millis; } <"$RUN/tables"
  scan_pause=$((millis < 6000 ? millis / 100 : 60)) scan_backoff=$REPEAT # ten times as long as the scan, up to a minute
  last_scan="$digest $summary" faulty_tables=$faulty
  [ -n "$scanned_count" ] || [ "$scan_pause" -ge "$DDL_TICKS" ] || scan_pause=$DDL_TICKS
  if [ "$scanned_count" = "$ddl_count" ]; then scan_due='' before=$executed
  elif [ "$due_ticks" -lt "$DDL_TICKS" ]; then return
  elif [ "$last_scan $locks" != "$previous 0" ]; then table_digest='' incompatible=''; return
  fi
  table_digest=$digest incompatible=$summary digest_covers=$before digest_within=$after
}

publish_tables() {
  local digest='' summary='' count=''
  [ "$total" -le 1 ] || ! can_compare_tables || digest=$table_digest
  [ "$role" != PRIMARY ] || summary=$incompatible
  [ -z "${standalone:-}" ] || [ -n "$scan_due" ] || count=$ddl_count
  publish table_digest "${digest:+${digest_covers//\\n/} ${digest_within//\\n/} $digest.}"
  publish incompatible_tables "$summary"
  publish ddl_count "$count"
  # neither moving GTIDs nor a rescan with the same result are news
  [ -z "$digest" ] || [ "$digest" = "$told_digest" ] || published_news=$((published_news + 1))
  [ -z "$summary" ] || [ "$summary" = "${told_incompatible:-0}" ] || published_news=$((published_news + 1))
  told_digest=$digest told_incompatible=${summary:-$told_incompatible}
}
