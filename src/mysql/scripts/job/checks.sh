# shellcheck shell=bash
# Checks that a copy can be restored, using the Job's mysqld (job.sh) that runs on it. Every backup runs
# these checks too, so they must not add a GTID.

# The number of tables that read_tables reads before it restarts the server.
AT_ONCE=${AT_ONCE:-10000}

# Checks that the accounts can be set and that all InnoDB tables are readable. Sets `discarded` to the number
# of tables whose tablespace was already discarded on the source.
check_copy() {
  # Run the account statements again, because mysqld only logs errors in its init_file.
  own "$(bash "$SCRIPTS/accounts.sh" start)"
  read_tables
}

TABLES="FROM information_schema.TABLES WHERE TABLE_SCHEMA <> 'performance_schema'"
OTHER_TABLES="$TABLES AND TABLE_SCHEMA <> 'mysql' AND ENGINE <> 'InnoDB'"

# Like `own`, but preserves backslashes and line breaks in names.
verbatim() { own "SET sql_mode = NO_BACKSLASH_ESCAPES; $1" --binary-mode "${@:2}"; }
try_changes() { verbatim "SET GLOBAL super_read_only = OFF; $1 SET GLOBAL super_read_only = ON" --force; }

# empty_tables CONDITION: Truncates the tables whose ENGINE meets the condition. Sets `emptied` to their
# quoted names, separated by commas.
empty_tables() {
  # Group by the unquoted name, because a replication filter cannot distinguish `a.b`.`c` from `a`.`b.c`.
  local found="FROM (SELECT MIN($FULL_NAME) AS name $TABLES GROUP BY CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) HAVING MIN(ENGINE $1)) t"
  own "SET group_concat_max_len = 1 << 30; SELECT IFNULL(GROUP_CONCAT(name), '') $found"; emptied=$answer
  own "SELECT CONCAT('TRUNCATE ', name, ';') $found"
  try_changes "$answer"
}
# Creates the .MRG file of each MERGE table. A clone lacks these files, so a replay could not alter the
# tables. Only the server knows a table's file name, so the table is renamed to a known name and back.
give_merge_files() {
  local rename
  own "SELECT HEX(CONCAT('RENAME TABLE ', $FULL_NAME, ' TO mysql.m, mysql.m TO ', $FULL_NAME)) $TABLES AND ENGINE = 'MRG_MYISAM'"
  for rename in $answer; do
    : >"$COPY/mysql/m.MRG"
    try_changes "SET @query = _utf8mb4 x'$rename'; PREPARE s FROM @query; EXECUTE s;"
  done
}

# Generates a query for one row of each InnoDB table. The queries are in hex, because neither bash nor the
# client would preserve all line breaks and backslashes in a name.
table_reads="SELECT HEX(CONCAT('SELECT 1 FROM ', $FULL_NAME, ' LIMIT 1 INTO @found')) $TABLES AND ENGINE = 'InnoDB'"
# Reads one row of each InnoDB table, to find a missing or damaged file before the table is needed. Each table
# takes a millisecond, and 16 kB of memory that the server releases only when it exits.
read_tables() {
  local reads at line
  own "$table_reads"; mapfile -t reads <<<"$answer"
  discarded=0
  for ((at = 0; at < ${#reads[@]}; at += AT_ONCE)); do
    [ "$at" = 0 ] || { stop_private; start_private "$COPY"; }
    own "$(printf "SET @query = _utf8mb4 x'%s'; PREPARE one_row FROM @query; EXECUTE one_row;\n" "${reads[@]:at:AT_ONCE}")" --force
    while IFS= read -r line; do
      case $line in
        'ERROR 1814 ('*) discarded=$((discarded + 1)) ;;
        'ERROR 1243 ('*) ;; # This error only follows from a failed PREPARE.
        'ERROR '*' ('?????') at line '*) refused "$line" ;;
      esac
    done <<<"$answer"
  done
}
