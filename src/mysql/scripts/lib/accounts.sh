#!/usr/bin/env bash
# Prints the SQL that sets this member's accounts from the mounted Secret. None of it enters the binary log.
#
# `accounts.sh start [FILE]` prints mysqld's init_file for every start, and includes the statements in FILE.
#
# `accounts.sh running` applies a changed Secret. If one of its statements fails, for example on the server's
# password policy, the others still run, so that a secondary always ends up read-only again.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"

# secret KEY: Prints a value of the Secret as an SQL string literal, without trailing line breaks.
secret() {
  local value; value=$(<"$CREDENTIALS/$1")
  [ -n "$value" ] || { say "the Secret has no $1"; return 1; }
  quoted "$value"
}
# account NAME PASSWORD [HOST]: Prints the SQL that creates or updates an account. PASSWORD is an SQL literal.
account() {
  # CREATE USER needs the password too, because validate_password rejects an account without one.
  local user; user="'$1'@'${3:-%}' $(identified_by "$2")"
  lines "CREATE USER IF NOT EXISTS $user $(account_rules);" "ALTER USER $user REQUIRE SSL $(account_rules);"
}
# grant_all NAME [HOST]: Prints the SQL that grants all privileges to an account.
grant_all() { echo "GRANT ALL ON *.* TO '$1'@'${2:-%}' WITH GRANT OPTION;"; }
# set_policy ASSIGNMENT: With spec.components, prints SQL that runs the assignment for each variable of
# validate_password that can reject a password. % stands for the variable. The statement is prepared, because
# it would not parse on a server without that component.
set_policy() {
  local name list=''
  has_components && [ -n "${MYSQL_COMPONENTS:-}" ] || return 0
  # The counts come first, because they set a minimum for the length.
  for name in {mixed_case,number}_count length policy; do list+=,${1//\%/validate_password.$name}; done
  lines "SELECT IF(COUNT(*)*VALIDATE_PASSWORD_STRENGTH('four'),'SET ${list:1}','DO 0') INTO @s FROM mysql.component WHERE component_urn LIKE '%validate_password';" \
    'PREPARE s FROM @s;' 'EXECUTE s;'
}

root_key='root-password'; [ ! -e "$CREDENTIALS/user-root-password" ] || root_key='user-root-password'
# Read all passwords before printing anything. If one is missing, the script must fail instead of printing an
# account without a password.
operator=$(secret operator-password); replication=$(secret replication-password); root=$(secret "$root_key")
metrics=''; [ -z "${METRICS:-}" ] || metrics=$(secret metrics-password)
# admin.sh has written the login for the administrative interface, if the server has one.
admin=''; [ ! -e "$RUN/admin.cnf" ] || admin=$(<"$RUN/admin.cnf")
# client.sh uses root.cnf to log in as root on the administrative interface.
[ -z "$admin" ] || (umask 077; lines "$admin" "password=$root" >"$RUN/root.cnf")
local_user=$(operating_system_user)
[ -n "$local_user" ] || give_up "this image has no user with uid $EUID in its /etc/passwd: set runAsUser and fsGroup in spec.podTemplate.securityContext"

# This statement must come first. Its unusual capitals distinguish it from a user's statement, which would be
# evidence of unlogged writes (src/mysql/report/unlogged-writes.ts).
echo "SET SESSION Sql_Log_Bin = 0;"
echo "SET SESSION sql_mode = '', long_query_time = 31536000, min_examined_row_limit = 18446744073709551615;"
echo "SET SESSION TRANSACTION READ WRITE;"
echo "SET NAMES utf8mb4;"
# If the init_file stops at an error, such as a password that the policy rejects, offline_mode keeps clients
# out until the agent has made the server read-only.
[ "$1" != start ] || echo "SET GLOBAL offline_mode = ON;"
# Limit lock waits, because a secondary stays writable for as long as these statements run.
[ "$1" = start ] || echo "SET SESSION lock_wait_timeout = 1;"
echo "SET GLOBAL super_read_only = OFF;"

# The local account authenticates the operating system user that runs these scripts. AS names that user,
# because it is not called mysql in every image.
echo "CREATE USER IF NOT EXISTS 'mysql'@'localhost' IDENTIFIED WITH auth_socket;"
echo "ALTER USER 'mysql'@'localhost' IDENTIFIED WITH auth_socket AS '$local_user';"
grant_all mysql localhost
# Include FILE before a rejected password can abort the init_file.
[ -z "${2:-}" ] || cat "$2"
# Suspend the policy for the Secret's passwords. A weak root password would otherwise abort the init_file of
# every member before it loads the certificate, and fail every backup.
set_policy '@%=@@%,GLOBAL %=0'
account mysql_operator "$operator"
grant_all mysql_operator
account mysql_replication "$replication"
replication_privileges | while read -r privilege; do echo "GRANT $privilege ON *.* TO 'mysql_replication'@'%';"; done
account root "$root"
grant_all root
# IF EXISTS is needed because some users drop root@localhost.
printf "ALTER USER IF EXISTS 'root'@'localhost' %s %s;\n" "$(identified_by "$root")" "$(account_rules)"
set_policy 'GLOBAL %=@%'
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
  # Load the certificate last, because the init_file stops if the server rejects it.
  [ ! -e "$TLS/tls.crt" ] || show_pair
  exit
fi

# Restoring super_read_only must succeed, however long it waits for a busy applier.
echo "SET SESSION lock_wait_timeout = DEFAULT;"
echo "SET GLOBAL super_read_only = NOT (@@server_uuid <=> ($(primary_query) LIMIT 1) OR $IS_STANDALONE) OR $(is_fenced);"
# Update the password for distributed recovery, which an expelled member uses to rejoin by itself. After a
# restart this is not needed, because the reconciler sets the password when it joins the member.
echo "$(recovery_account "$replication");"
