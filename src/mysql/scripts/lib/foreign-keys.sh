# shellcheck shell=bash
# Starts each server with the kind of foreign keys that its data have had (docs/adr/0051). Data that use
# InnoDB's own keys have an empty tablespace as a marker, because clones and backups copy no plain files.
# src/mysql/config/foreign-keys-marker.ts has the same names.
KEYS_TABLESPACE=mysql_operator_native_foreign_keys
KEYS_FILE='native-foreign-keys.ibd'
CREATE_KEYS_MARKER="CREATE TABLESPACE $KEYS_TABLESPACE ADD DATAFILE '$KEYS_FILE' ENGINE = InnoDB"
# A file that stands in for the marker from before an upgrade of the data until the marker is created. After a
# crash in between, nothing else would show that the data come from an older version.
KEYS_DUE='native-foreign-keys-due'

# Prints the statement that marks a new data directory, unless spec.config asks for the other kind of keys.
# init.cnf then names the variable (src/mysql/config/my-cnf.ts).
new_data_key_statements() {
  ! can_choose_foreign_keys || [[ $(<"$CONFIG/init.cnf") = *innodb_native_foreign_keys* ]] || echo "$CREATE_KEYS_MARKER;"
}

# Prints the init_file statements that mark data from a version that has only InnoDB's own keys.
upgrade_key_statements() {
  can_choose_foreign_keys || return 0
  # A server that asks for a restart (exit code 16) has run its init_file. If it lacks the marker now, the
  # reconciler has dropped that for a join (src/mysql/client/adopt-foreign-keys.ts).
  if [[ -e $DATA/$KEYS_FILE || ${code:-} = 16 ]]; then rm -f "$DATA/$KEYS_DUE"; return; fi
  if ! MYSQLD_VERSION=$(data_version) can_choose_foreign_keys; then : >"$DATA/$KEYS_DUE" && sync "$DATA"; fi
  [ ! -e "$DATA/$KEYS_DUE" ] ||
    procedure_statements mark_foreign_keys "BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 0;$CREATE_KEYS_MARKER;END"
}

# Prints the option file that gives a member its kind of keys. spec.config comes later, and wins.
key_options() {
  local value=OFF
  [[ ! -e $DATA/$KEYS_FILE && ! -e $DATA/$KEYS_DUE ]] || value=ON
  echo '[mysqld]'
  ! can_choose_foreign_keys || echo "loose_innodb_native_foreign_keys = $value"
}

# copy_key_statements VALUE: Prints the statements that make a Job's copy keep its donor's kind of keys. VALUE
# is the donor's innodb_native_foreign_keys, which a setting may have chosen against the marker.
copy_key_statements() {
  local change='DO 0'
  if [[ $1 = ON && ! -e $DATA/$KEYS_FILE ]]; then change=$CREATE_KEYS_MARKER; fi
  if [[ $1 = OFF && -e $DATA/$KEYS_FILE ]]; then change="DROP TABLESPACE $KEYS_TABLESPACE"; fi
  echo "SET GLOBAL super_read_only = OFF; $change; SET GLOBAL super_read_only = ON"
}
