# shellcheck shell=bash
# What a copy must pass to be restored. Each backup runs it too, so it commits no transaction. The private server (job.sh) runs on the copy.
AT_ONCE=${AT_ONCE:-10000} # tables

check_copy() { # sets `discarded`: how many tables have no tablespace, as on the source
  # again, as mysqld only logs what it does not accept at its start
  own "$(bash "$SCRIPTS/accounts.sh" start)"
  read_tables
}

TABLES="FROM information_schema.TABLES WHERE TABLE_SCHEMA <> 'performance_schema'"
OTHER_TABLES="$TABLES AND TABLE_SCHEMA <> 'mysql' AND ENGINE <> 'InnoDB'"

# as `own`, and the client keeps the backslashes and line breaks of names
verbatim() { own "SET sql_mode = NO_BACKSLASH_ESCAPES; $1" --binary-mode "${@:2}"; }
try_changes() { verbatim "SET GLOBAL super_read_only = OFF; $1 SET GLOBAL super_read_only = ON" --force; }

empty_tables() { # empty_tables CONDITION: those with such an engine. Sets `emptied`, a list in SQL
  # a replication filter does not tell `a.b`.`c` from `a`.`b.c`
  local found="FROM (SELECT MIN($FULL_NAME) AS name $TABLES GROUP BY CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) HAVING MIN(ENGINE $1)) t"
  own "SET group_concat_max_len = 1 << 30; SELECT IFNULL(GROUP_CONCAT(name), '') $found"; emptied=$answer
  own "SELECT CONCAT('TRUNCATE ', name, ';') $found"
  try_changes "$answer"
}
# A clone lacks the file of a MERGE table, so a replay could not alter it. Only the server knows the file's name
give_merge_files() {
  local rename
  own "SELECT HEX(CONCAT('RENAME TABLE ', $FULL_NAME, ' TO mysql.m, mysql.m TO ', $FULL_NAME)) $TABLES AND ENGINE = 'MRG_MYISAM'"
  for rename in $answer; do
    : >"$COPY/mysql/m.MRG"
    try_changes "SET @query = _utf8mb4 x'$rename'; PREPARE s FROM @query; EXECUTE s;"
  done
}

# In hexadecimal, as neither bash nor the client would keep all line breaks and backslashes of a name
table_reads="SELECT HEX(CONCAT('SELECT 1 FROM ', $FULL_NAME, ' LIMIT 1 INTO @found')) $TABLES AND ENGINE = 'InnoDB'"
# One row of each table: a missing or damaged file shows here, and not when somebody needs the table. Each takes a millisecond, and 16 kB of
# memory that the server gives back only when it ends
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
        'ERROR 1243 ('*) ;; # follows a PREPARE that has failed
        'ERROR '*' ('?????') at line '*) refused "$line" ;;
      esac
    done <<<"$answer"
  done
}
