#!/usr/bin/env bash
# The kubelet runs this before it ends the container. A primary hands over to another ONLINE member, so that clients see a switchover
# instead of a failover. The script takes a bounded time, and no failure in it keeps the container from ending.
set -u
own=${RUN:-/var/run/mysqld}/scripts/stop.sh # the kubelet calls the ConfigMap's, but a pod keeps its own (run.sh)
# shellcheck source=/dev/null
[ ! -e "$own" ] || [ "$own" -ef "${BASH_SOURCE[0]}" ] || { . "$own"; exit; }
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/sessions.sh"
PATIENCE=15 # seconds for each answer: waiting for a server that hangs must leave time for its shutdown
COMPANY=2   # seconds within which the others leave, when they end too
ask() { # prints the first line of the server's answer
  local line; read -r -t "$PATIENCE" line < <(sql -e "$1" 2>&1) && printf '%s' "$line"
}
# A server that shuts down accepts connections and never answers, so it stays until the route has moved. The kubelet no longer tells this pod of its
# labels. So it closes sessions again and again, the idle ones of pools too. Not in pods of earlier releases
drain_sessions() {
  [ -e "$POD_INFO/role" ] || return
  for _ in {1..6}; do
    read -r -t 0.5 _ <> <(:)
    close_sessions TRUE >/dev/null 2>&1 &
  done
}
read -r now state role _ total <"$STATE" 2>/dev/null || exit 0
[ "$state" = ONLINE ] || exit 0
if [ "$role" != PRIMARY ]; then
  # a rollout deletes the old primary right after its switchover
  if [ -e "$RUN/was-primary" ]; then
    demoted_at=$(<"$RUN/was-primary")
    [ $((now - ${demoted_at:-now})) -gt 10 ] || drain_sessions
  fi
  exit 0
fi
if ! can_hand_over; then
  # Others elect a primary within a second after this one has left the group, but up to 11 s after a SIGTERM (measured on 5.7)
  [ "$total" -le 1 ] || { say 'leaving the group, so that another member becomes the primary'; ask 'STOP GROUP_REPLICATION'; }
  exit 0
fi
# the commit of a scheduled event would hold up the shutdown for a minute
PATIENCE=2 ask 'SET GLOBAL event_scheduler = OFF'
[ "$total" -gt 1 ] || exit 0
# A cluster that is deleted or hibernates ends all its members at the same moment. A handover to a member that is leaving stalls the group, and
# each member then waits 30 s for it. So the others get the time to leave first. Clients are served meanwhile
read -r -t "$COMPANY" _ <> <(:)
heir=$(ask "SELECT IF(@@server_uuid IN ($(primary_query)), MEMBER_ID, 'demoted') FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE' AND MEMBER_ROLE = 'SECONDARY' ORDER BY MEMBER_ID LIMIT 1")
[ "$heir" != demoted ] || drain_sessions # a switchover came first
[[ $heir =~ ^[0-9a-f-]{36}$ ]] || exit 0
# a group takes no such order while its primary replicates from elsewhere
stop_channel=''; [ ! -e "$CONFIG/follow" ] || stop_channel="DO GET_LOCK('$FOLLOW_LOCK', 5); STOP REPLICA; "
say "handing over to $heir: $(ask "$stop_channel$(handover "$heir")")"
drain_sessions
exit 0
