# shellcheck shell=bash disable=SC2034
# A member that its group elects moves the role labels itself, once, so that a failover needs no function (docs/adr/0027). Before that, it tries
# its access and publishes `routing`: ok, or why not.
was_secondary='' claim_due='' claim_at=0 route_pid='' route_action='' route_pause=1 checked_token='' check_at=0
PAUSED=10 RETRY=11 # exit codes of route.sh

route_to_primary() {
  case "$state $role" in
    DOWN*) return ;; # perhaps only slow
    # the primary of a group that somebody bootstrapped was not elected: only the function can tell whether that is the right group
    'ONLINE PRIMARY') [ -z "$was_secondary" ] || was_secondary='' claim_due=yes claim_at=0 route_pause=1 ;;
    *SECONDARY) was_secondary=yes claim_due='' ;;
    *) was_secondary='' claim_due='' ;;
  esac
  reap route_pid || return
  [ -z "$code" ] || note_route_result
  [ -n "$claim_due" ] || { [ "$tick" = 0 ] && [ "$total" -gt 1 ]; } || return
  can_route || { claim_due='' checked_token=''; return; }
  if [ -n "$claim_due" ]; then
    [ "$SECONDS" -ge "$claim_at" ] || return
    route_action=claim claim_due=''
  else
    read_secret "$AGENT_TOKEN/token"
    [ "$secret" != "$checked_token" ] && [ "$SECONDS" -ge "$check_at" ] || return
    route_action=check checked_token=$secret
  fi
  bash "$SCRIPTS/route.sh" "$route_action" >"$RUN/route-result" & route_pid=$!
}

can_route() {
  local why
  if [ ! -s "$CONFIG/member-routing" ]; then why='has not been told to route yet'
  elif ! can_prove_role; then why='runs a MySQL before 8.0.14'
  elif ! hash curl timeout 2>/dev/null; then why='lacks curl or timeout in its image'
  elif [ ! -s "$AGENT_TOKEN/token" ]; then why='has no token yet'
  else return 0; fi
  publish routing "$why" news
  return 1
}

note_route_result() {
  local why=''
  case $code in
    0 | "$PAUSED") route_pause=1; publish routing ok news; return ;;
    "$RETRY") ;;
    *) read -r why <"$RUN/route-result"; publish routing "${why:-has failed: see its log}" news; checked_token='' ;;
  esac
  [ "$route_action $role" != 'claim PRIMARY' ] || claim_due=yes claim_at=$((SECONDS + route_pause - 1))
  check_at=$((SECONDS + route_pause)); double route_pause
}
