#!/usr/bin/env bash
# client.sh CLIENT [OPTION…]: runs the client, through the administrative interface if connections are about to run out.
# `kubectl mysql connect` of later releases calls it too.
MYSQL=$1; shift
login=--defaults-file=${0%/*}/../admin.cnf
query='SELECT COUNT(CONNECTION_TYPE) + 10 > @@max_connections FROM performance_schema.threads LIMIT 1'
[ "$(timeout 5 "$MYSQL" "$login" -umysql -NBe "$query" 2>/dev/null </dev/null)" = 1 ] || exec "$MYSQL" "$@"
[ "$1" != --no-defaults ] || shift
exec "$MYSQL" "$login" "$@"
