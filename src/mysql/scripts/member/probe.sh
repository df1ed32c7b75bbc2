#!/usr/bin/env bash
# The readiness probe: succeeds if this member is ONLINE and reaches a majority of its group. It only reads
# the agent's state file and starts no process, so it takes a few milliseconds.
set -u
STATE=${RUN:-/var/run/mysqld}/state
# The maximum age of the state file, in seconds.
FRESH=5
read -r written state role unreachable total 2>/dev/null <"$STATE" || { echo "starting"; exit 1; }
printf -v now '%(%s)T' -1
[ $((now - written)) -le "$FRESH" ] || { echo "last seen $((now - written)) s ago"; exit 1; }
echo "$state $role, $unreachable of $total unreachable"
[ "$state" = ONLINE ] && [ $((unreachable * 2)) -lt "$total" ]
