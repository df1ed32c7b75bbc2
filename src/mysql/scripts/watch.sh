#!/usr/bin/env bash
# The member agent: one loop, and a file for each of its jobs. Readiness depends on the loop, so whatever may block runs in the background. At rest
# no job starts a process each tick. All of them read `state`, `role`, `unreachable` and `total`, and do their rarer work when `tick` is 0.
set -uo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/agent-lib.sh"
. "$SCRIPTS/agent-state.sh"
. "$SCRIPTS/agent-notify.sh"
TICK_SECONDS=${TICK_SECONDS:-1}

ending=0
trap 'ending=1' TERM INT # no more than this: the timeout of a `read` can cut a trap short
trap '' PIPE # writing to a client that has ended must not end this script: it connects again
for ((tick = 0; !ending; tick = (tick + 1) % 5)); do
  poll_state
  flush_published
  notify_operator
  pause "$TICK_SECONDS"
done
for pid in $(jobs -p); do kill "$pid" 2>/dev/null; done
exit 0
