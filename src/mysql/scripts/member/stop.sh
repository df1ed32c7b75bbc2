#!/usr/bin/env bash
# The container's preStop hook. It requests that the agent hand over the primary role
# (src/agent/tasks/switchover-before-stop.ts), and waits for that as long as the agent is alive.
set -u
. "${BASH_SOURCE%/*}/env.sh"
# The agent counts as dead if its state file is older than this many seconds.
FRESH=5
# The maximum wait in seconds. The shutdown of mysqld needs the rest of the grace period.
TIMEOUT=45
read -r _ state _ 2>/dev/null <"$STATE" && [ "$state" != DOWN ] && : >"$RUN/stopping" || exit 0
while [ -e "$RUN/stopping" ] && [ "$SECONDS" -lt "$TIMEOUT" ] && read -r written _ <"$STATE"; do
  printf -v now '%(%s)T' -1
  [ $((now - written)) -le "$FRESH" ] || break
  read -r -t 0.05 -u 7 _ # Sleep without starting a process.
done 7<> <(:)
exit 0
