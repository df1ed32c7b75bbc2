# shellcheck shell=bash disable=SC2034
# A pool keeps its connections, and a Service routes only new ones. So a member that is demoted, or drops out of its group, closes the sessions of
# applications. It waits for its role label to go first: until then they would come straight back.
ROUTE_LAG=${ROUTE_LAG:-2} # seconds that kube-proxy may need for a label
# What a member can serve, as a rank
NOTHING=0 READS=1 WRITES=2
serves=$NOTHING served=$NOTHING close_pid='' # `served`: the most that its sessions may expect

close_stale_sessions() {
  local now
  case "$state $role" in
    DOWN*) return ;; # perhaps only slow
    'ONLINE PRIMARY') now=$WRITES ;;
    ONLINE*) now=$READS ;;
    *) now=$NOTHING ;;
  esac
  if [ "$now" != "$serves" ]; then
    [ -z "$close_pid" ] || kill "$close_pid" 2>/dev/null
    [ "$now" != "$WRITES" ] || : >"$RUN/was-primary"
    [ "$serves" != "$WRITES" ] || { demoted_until=$((SECONDS + 5)); printf '%(%s)T' -1 >"$RUN/was-primary"; } # stop.sh reads when
    serves=$now close_pid=''
  fi
  close_refused_writers
  reap close_pid || return
  [ "$code" != 0 ] || served=$serves
  if read_route; then
    served=$((routed > served ? routed : served)) served=$((serves > served ? serves : served))
    if [ "$served" -gt "$serves" ]; then close_after_route & close_pid=$!; fi
  fi
}

read_route() { # sets `routed`: what the Services send here. Fails in a pod whose template is older than that file
  local label=''
  [ -e "$POD_INFO/role" ] || return
  read -r label <"$POD_INFO/role"
  case $label in primary) routed=$WRITES ;; secondary) routed=$READS ;; *) routed=$NOTHING ;; esac
}

close_after_route() {
  local since=$SECONDS
  while read_route && [ "$routed" -gt "$serves" ]; do
    # outside the group its data get older and older, also when nobody moves the label
    [ "$serves" != "$NOTHING" ] || [ $((SECONDS - since)) -lt 5 ] || break
    pause 0.05
  done
  close_sessions TRUE || return
  pause "$ROUTE_LAG"
  close_sessions TRUE
}

# A session whose write was refused as read-only (error 1290) waits for no label: a route may be slower, and a terminating pod is not told of labels
refusals=0 refused_pid='' demoted_until=0
close_refused_writers() {
  local refused='ERROR_NUMBER = 1290 AND SUM_ERROR_RAISED > 0'
  [ "$serves" != "$WRITES" ] && [ -e "$RUN/was-primary" ] && can_count_errors && reap refused_pid || return
  ask "SELECT IFNULL(SUM(SUM_ERROR_RAISED), 0) FROM performance_schema.events_errors_summary_global_by_error WHERE $refused;" || return
  [ "$row" != "$refusals" ] || return
  refusals=$row
  close_sessions "THREAD_ID IN (SELECT THREAD_ID FROM performance_schema.events_errors_summary_by_thread_by_error WHERE $refused)" & refused_pid=$!
}
