# shellcheck shell=bash
# What a copy must pass to be restored. Each backup runs it too, so it commits no transaction. The private server (job.sh) runs on the copy.
AT_ONCE=${AT_ONCE:-10000} # tables

check_copy() { # sets `discarded`: how many tables have no tablespace, as on the source
  # again, as mysqld only logs what it does not accept at its start
  own "$(bash "$SCRIPTS/accounts.sh" start)"
  read_tables
}

# In hexadecimal, as neither bash nor the client would keep all line breaks and backslashes of a name
read -r -d '' table_reads <<'SQL' || :
SELECT HEX(CONCAT('SELECT 1 FROM `', REPLACE(TABLE_SCHEMA, '`', '``'), '`.`', REPLACE(TABLE_NAME, '`', '``'), '` LIMIT 1 INTO @found'))
FROM information_schema.TABLES WHERE ENGINE = 'InnoDB'
SQL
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
