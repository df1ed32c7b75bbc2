#!/usr/bin/env bash
# Readiness: this member is ONLINE, and it reaches a majority of its group. This script only reads what the agent wrote a moment ago. It
# starts no process, so it costs a few milliseconds.
set -u
STATE=${RUN:-/var/run/mysqld}/state
FRESH=5 # seconds
read -r written state role unreachable total 2>/dev/null <"$STATE" || { echo "starting"; exit 1; }
printf -v now '%(%s)T' -1
[ $((now - written)) -le "$FRESH" ] || { echo "last seen $((now - written)) s ago"; exit 1; }
echo "$state $role, $unreachable of $total unreachable"
[ "$state" = ONLINE ] && [ $((unreachable * 2)) -lt "$total" ]
