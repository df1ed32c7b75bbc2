# shellcheck shell=bash
# How every script here makes data and starts mysqld on it: run.sh for a member, job.sh for a server that only one script can reach.
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/time-zones.sh"
. "$SCRIPTS/memory-tables.sh"
mysqld_pid=''

is_running() { kill -0 "${mysqld_pid:-none}" 2>/dev/null; }
make_data() { # make_data FOLDER [OPTION…]: a data directory with the settings that are fixed from then on, and no transactions
  # shellcheck disable=SC2086
  "$MYSQLD" --defaults-file="$CONFIG/init.cnf" --initialize-insecure --datadir="$1" --tmpdir="${TMPDIR:-/tmp}" ${MYSQLD_INIT_OPTIONS:-} "${@:2}"
}
server_options() { # the beginning of my.cnf
  lines '[mysqld]' "datadir = $DATA" "socket = $SOCKET" "pid_file = $RUN/mysqld.pid" "tmpdir = ${TMPDIR:-/tmp}" \
    'secure_file_priv = NULL' "init_file = $RUN/accounts.sql" 'plugin_load_add = auth_socket.so'
}
start_server() { # start_server [OPTION…]: starts mysqld in the background, with $RUN/my.cnf and the accounts of the Secret. Sets mysqld_pid
  (umask 077; bash "$SCRIPTS/accounts.sh" start "${start_sql:-}" >"$RUN/accounts.sql") || return 1
  # A killed server leaves its lock file behind. mysqld does not start when another process has that pid by now, or when the
  # file is empty
  rm -f "$SOCKET" "$SOCKET.lock"
  # this variable tells mysqld that it has a supervisor: after a clone it ends and asks for a restart (MySQL manual, RESTART Statement)
  MYSQLD_PARENT_PID=$$ "$MYSQLD" --defaults-file="$RUN/my.cnf" "$@" &
  mysqld_pid=$!
}
start_member() { # as start_server, and the init_file also prepares the data
  local start_sql=$RUN/start.sql # by its time, the agent knows whether this start has taken the mounted Secret
  { memory_table_statements; zones_at_start; } >"$start_sql"
  [ ! -e "$ZONE_DEFERRED" ] || set -- "$@" --default-time-zone=SYSTEM
  start_server "$@"
}
