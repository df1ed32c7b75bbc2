# shellcheck shell=bash
# Keeps MEMORY tables from causing errant transactions after a restart.

# An SQL expression for the quoted `schema`.`table` name of a row of information_schema.TABLES.
FULL_NAME="CONCAT('\`', REPLACE(TABLE_SCHEMA, '\`', '\`\`'), '\`.\`', REPLACE(TABLE_NAME, '\`', '\`\`'), '\`')"

# Prints init_file statements that truncate all MEMORY tables. Otherwise mysqld logs a TRUNCATE when such a
# table is first opened after a start, even with super_read_only or without sql_log_bin. Outside the group,
# that would be an errant transaction.
memory_table_statements() {
  local body
  read -r -d '' body <<SQL || :
BEGIN
  DECLARE name TEXT CHARACTER SET utf8mb4;
  DECLARE found CURSOR FOR SELECT $FULL_NAME
    FROM information_schema.TABLES WHERE ENGINE = 'MEMORY' AND TABLE_TYPE = 'BASE TABLE';
  DECLARE EXIT HANDLER FOR NOT FOUND, SQLEXCEPTION BEGIN END;
  OPEN found;
  LOOP
    FETCH found INTO name;
    BEGIN
      DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END;
      SET @statement = CONCAT('TRUNCATE TABLE ', name); PREPARE statement FROM @statement; EXECUTE statement;
    END;
  END LOOP;
END
SQL
  procedure_statements truncate_memory_tables "$body"
}
