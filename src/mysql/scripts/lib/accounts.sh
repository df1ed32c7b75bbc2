#!/usr/bin/env bash
# Prints the SQL that sets this member's accounts from the mounted Secret. None of it enters the binary log.
# `accounts.sh start [FILE]` is for mysqld's init_file, at every start, and includes the statements in FILE.
# `accounts.sh running` is for a changed Secret: when one of its statements fails (the server's policy may refuse a password), the others still
# run, so that a secondary always ends up read-only again.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"

secret() { # secret KEY: its value as a SQL string literal, without line breaks at the end
  local value; value=$(<"$CREDENTIALS/$1")
  [ -n "$value" ] || { say "the Secret has no $1"; return 1; }
  quoted "$value"
}
account() { # account NAME PASSWORD [HOST], the password as a SQL literal
  # with its password at once: validate_password refuses an account without one
  local user; user="'$1'@'${3:-%}' $(identified_by "$2")"
  lines "CREATE USER IF NOT EXISTS $user $(account_rules);" "ALTER USER $user REQUIRE SSL $(account_rules);"
}
grant_all() { echo "GRANT ALL ON *.* TO '$1'@'${2:-%}' WITH GRANT OPTION;"; } # grant_all NAME [HOST]

root_key='root-password'; [ ! -e "$CREDENTIALS/user-root-password" ] || root_key='user-root-password'
# Read all passwords before printing anything: if one is missing, this script must fail and not print an account without a password
operator=$(secret operator-password); replication=$(secret replication-password); root=$(secret "$root_key")
metrics=''; [ -z "${METRICS:-}" ] || metrics=$(secret metrics-password)
admin=''; [ ! -e "$RUN/admin.cnf" ] || admin=$(<"$RUN/admin.cnf") # admin.sh
[ -z "$admin" ] || (umask 077; lines "$admin" "password=$root" >"$RUN/root.cnf") # for client.sh
local_user=$(operating_system_user)
[ -n "$local_user" ] || give_up "this image has no user with uid $EUID in its /etc/passwd: set runAsUser and fsGroup in spec.podTemplate.securityContext"

echo "SET SESSION Sql_Log_Bin = 0;" # first, and spelled so that it is not taken for a user's (src/mysql/report/unlogged.ts)
echo "SET SESSION sql_mode = '', long_query_time = 31536000, min_examined_row_limit = 18446744073709551615;"
echo "SET SESSION TRANSACTION READ WRITE;"
echo "SET NAMES utf8mb4;"
# If mysqld stops here at an error (a password that the policy refuses), offline_mode keeps clients out until the agent has made the
# server read-only
[ "$1" != start ] || echo "SET GLOBAL offline_mode = ON;"
# a statement that waits for a lock would keep a secondary writable for as long
[ "$1" = start ] || echo "SET SESSION lock_wait_timeout = 1;"
echo "SET GLOBAL super_read_only = OFF;"

# The local account belongs to the operating system's user who runs these scripts. AS names that user: not every image calls it mysql
echo "CREATE USER IF NOT EXISTS 'mysql'@'localhost' IDENTIFIED WITH auth_socket;"
echo "ALTER USER 'mysql'@'localhost' IDENTIFIED WITH auth_socket AS '$local_user';"
grant_all mysql localhost
[ -z "${2:-}" ] || cat "$2" # before a refused password can end the init_file
account mysql_operator "$operator"
grant_all mysql_operator
account mysql_replication "$replication"
replication_privileges | while read -r privilege; do echo "GRANT $privilege ON *.* TO 'mysql_replication'@'%';"; done
account root "$root"
grant_all root
printf "ALTER USER IF EXISTS 'root'@'localhost' %s %s;\n" "$(identified_by "$root")" "$(account_rules)" # which some users drop
exporter="'mysql_metrics'@'127.0.0.1'"
if [ -n "$metrics" ]; then
  account mysql_metrics "$metrics" 127.0.0.1
  echo "ALTER USER $exporter WITH MAX_USER_CONNECTIONS 3;"
  echo "GRANT PROCESS, REPLICATION CLIENT ON *.* TO $exporter;"
  echo "GRANT SELECT ON performance_schema.* TO $exporter;"
elif [ -e "$CREDENTIALS/metrics-password" ]; then
  echo "DROP USER IF EXISTS $exporter;"
fi

if [ "$1" = start ]; then
  if [[ $admin =~ address=(.+).password=(.+) ]]; then
    from=${BASH_REMATCH[1]}
    account mysql "'${BASH_REMATCH[2]}'" "$from"
    grant_all mysql "$from"
  fi
  echo "SET GLOBAL offline_mode = OFF;"
  echo "SET GLOBAL super_read_only = ON;"
  [ ! -e "$TLS/tls.crt" ] || show_pair # at last, as the server stops here when it does not take the pair
  exit
fi

# the next statement must succeed, however long it waits for a busy applier
echo "SET SESSION lock_wait_timeout = DEFAULT;"
echo "SET GLOBAL super_read_only = NOT (@@server_uuid <=> ($(primary_query) LIMIT 1) OR $IS_STANDALONE) OR $(is_fenced);"
# An expelled member rejoins by itself, with the password that it knows. A member that has started gets the password from the operator,
# with the order to join
echo "$(recovery_account "$replication");"
