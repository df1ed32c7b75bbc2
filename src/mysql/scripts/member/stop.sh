#!/usr/bin/env bash
# The kubelet runs this before it ends the container. It asks the member agent to hand the primary over, and waits for as long as that is alive
# (src/agent/tasks/handover.ts).
set -u
. "${BASH_SOURCE%/*}/env.sh"
FRESH=5    # seconds
TIMEOUT=45 # seconds: the shutdown needs the rest of the grace period
read -r _ state _ 2>/dev/null <"$STATE" && [ "$state" != DOWN ] && : >"$RUN/stopping" || exit 0
while [ -e "$RUN/stopping" ] && [ "$SECONDS" -lt "$TIMEOUT" ] && read -r written _ <"$STATE"; do
  printf -v now '%(%s)T' -1
  [ $((now - written)) -le "$FRESH" ] || break
  read -r -t 0.05 -u 7 _ # a sleep without a program
done 7<> <(:)
exit 0
