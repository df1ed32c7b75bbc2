#!/usr/bin/env bash
# client.sh CLIENT [OPTION…]: runs the client, through the administrative interface if connections are about to run out.
# `kubectl mysql connect` of later releases calls it too.
MYSQL=$1; shift
logins=--defaults-file=${0%/*}/..
ask() { timeout 5 "$MYSQL" "$logins/$1.cnf" "-u$2" -NBe "$3" 2>/dev/null </dev/null; } # ask LOGIN USER QUERY
[ "$(ask admin mysql 'SELECT COUNT(CONNECTION_TYPE) + 10 > @@max_connections FROM performance_schema.threads LIMIT 1')" = 1 ] || exec "$MYSQL" "$@"
options=$*
[ "$1" != --no-defaults ] || shift
# The session's account becomes the definer of what it creates, and other members may lack the twin. A password
# rotation keeps the twin, whose sessions outlast a demotion
if [[ $options != --no-defaults*--force ]]; then
  ! ask root root 'DO 0' || exec "$MYSQL" "$logins/root.cnf" "${@/#--user=mysql/-uroot}"
  echo 'root is refused: name a DEFINER for what you create' >&2
fi
exec "$MYSQL" "$logins/admin.cnf" "$@"
