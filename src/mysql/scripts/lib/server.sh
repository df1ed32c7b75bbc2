# shellcheck shell=bash
# Initialises data directories and starts mysqld, both for a member (run.sh) and for a Job's temporary mysqld
# (job.sh).
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/time-zones.sh"
. "$SCRIPTS/memory-tables.sh"
. "$SCRIPTS/components.sh"
. "$SCRIPTS/foreign-keys.sh"
mysqld_pid=''

# procedure_statements NAME BODY: Prints init_file statements that run BODY once as a stored procedure, which
# can handle errors that would otherwise abort the init_file.
procedure_statements() {
  echo "DROP PROCEDURE IF EXISTS mysql.$1;"
  compound_statement "CREATE DEFINER = 'mysql'@'localhost' PROCEDURE mysql.$1() SQL SECURITY INVOKER $2"
  lines "CALL mysql.$1();" "DROP PROCEDURE mysql.$1;"
}
is_running() { kill -0 "${mysqld_pid:-none}" 2>/dev/null; }
# make_data FOLDER [OPTION...]: Initialises a data directory with the settings of init.cnf and no GTIDs.
make_data() {
  # shellcheck disable=SC2086
  "$MYSQLD" --defaults-file="$CONFIG/init.cnf" --initialize-insecure --datadir="$1" --tmpdir="${TMPDIR:-/tmp}" ${MYSQLD_INIT_OPTIONS:-} "${@:2}"
}
# Prints the first lines of my.cnf, which members and the temporary servers of Jobs share.
server_options() {
  lines '[mysqld]' "datadir = $DATA" "socket = $SOCKET" "pid_file = $RUN/mysqld.pid" "tmpdir = ${TMPDIR:-/tmp}" \
    'secure_file_priv = NULL' "init_file = $RUN/accounts.sql" 'plugin_load_add = auth_socket.so'
}
# start_server [OPTION...]: Starts mysqld in the background, with $RUN/my.cnf and the accounts of the Secret.
# The init_file includes $RUN/start.sql. Sets mysqld_pid.
start_server() {
  (umask 077; bash "$SCRIPTS/accounts.sh" start "$RUN/start.sql" >"$RUN/accounts.sql") || return 1
  # Remove the lock file that a killed server leaves behind. mysqld does not start if the file is empty, or if
  # another process now has the pid in it.
  rm -f "$SOCKET" "$SOCKET.lock"
  # MYSQLD_PARENT_PID declares that mysqld has a supervisor, so that it exits for a restart after a clone
  # (MySQL manual, RESTART Statement).
  MYSQLD_PARENT_PID=$$ "$MYSQLD" --defaults-file="$RUN/my.cnf" "$@" &
  mysqld_pid=$!
}
# Like start_server, but the init_file installs components, truncates MEMORY tables and loads time zones.
start_member() {
  # A start that follows a restart (exit code 16) may restart again only after a clone, which brings the
  # donor's components. Otherwise a component that reinstalls itself would cause an endless loop.
  local may_restart=yes
  [[ ${code:-} != 16 || -e $DATA/#clone/#replace_files ]] || may_restart=''
  # The agent uses this file's modification time to determine whether the start has applied the mounted
  # Secret.
  { upgrade_key_statements; component_statements "$may_restart"; memory_table_statements; zones_at_start; } >"$RUN/start.sql"
  key_options >"$RUN/foreign-keys.cnf"
  [ ! -e "$ZONE_DEFERRED" ] || set -- "$@" --default-time-zone=SYSTEM
  start_server "$@"
}
