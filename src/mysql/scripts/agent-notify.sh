# shellcheck shell=bash
# Notifies the operator when the state of this member is news, and again and again while it is trouble.
NOTIFY_TIMEOUT=5 # seconds
notify_pid='' notified='' deferred='' notified_at=0 notify_pause=$REPEAT notify_failed=''

notify_operator() {
  local trouble='' news
  [ "$state $unreachable" = 'ONLINE 0' ] || trouble=yes
  news="$state $role $trouble $published_news"
  if reap notify_pid && [ -n "$code" ]; then notify_failed=${code#0}; fi
  if [ "$news" != "$notified" ]; then
    # the new primary moves the labels first: a reconcile in this moment would only get in its way
    [ -n "$trouble" ] || [ "${published[routing]-}" != ok ] || [ "$news" = "$deferred" ] || { deferred=$news; return; }
    notify && notified=$news notify_pause=$REPEAT
  elif [ -n "$trouble$notify_failed" ] && [ $((SECONDS - notified_at)) -ge "$notify_pause" ]; then
    notify && double notify_pause
  fi
}
notify() { # one at a time, in the background: perhaps nobody listens
  if [ -n "$notify_pid" ]; then
    [ $((SECONDS - notified_at)) -ge "$NOTIFY_TIMEOUT" ] || return 1
    kill "$notify_pid" 2>/dev/null
  fi
  (post nudge-url "$NOTIFY_TIMEOUT") >/dev/null 2>&1 &
  notify_pid=$! notified_at=$SECONDS
}
