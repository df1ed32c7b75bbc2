# shellcheck shell=bash disable=SC2034
# Has a changed spec.config applied (reconfigure.sh), and publishes `config`: its digest, the outcome and the details (src/controller/facts/config.ts).
config_pid='' config_tried='' config_done='' config_next_try=0 config_pause=1

apply_config() {
  local base stamp entries outcome
  [ "$state" != DOWN ] && [ -e "$RUN/shared.cnf" ] && reap config_pid || return
  if [ "$code" = 0 ] && read -r outcome <"$RUN/config.outcome"; then
    config_done=$config_tried
    publish config "$outcome" news
  fi
  if [ -z "$config_tried" ]; then
    split_config "$RUN/shared.cnf"
    config_tried=${stamp:--}
    [ -z "$stamp" ] || publish config "${stamp%% *} applied"
    # otherwise mysqld may have warnings, or the agent before this one was cut short
    [ -n "$entries" ] || [ -e "$RUN/config.touched" ] || config_done=$stamp
  fi
  [ "$tick" = 0 ] || return
  split_config "$CONFIG/my.cnf"
  [ -n "$stamp" ] && [ "$stamp" != "$config_done" ] || return # an operator that writes no stamp replaces the pods
  [ "$stamp" = "$config_tried" ] || config_next_try=0 config_pause=1
  [ "$SECONDS" -ge "$config_next_try" ] || return
  # a server that has taken no statement for minutes must not hold back the rollout for ever
  [ "$config_pause" -lt "$REPEAT_MOST" ] || publish config "${stamp%% *} restart" news
  config_tried=$stamp config_done='' config_next_try=$((SECONDS + config_pause)); double config_pause
  bash "$SCRIPTS/reconfigure.sh" "$stamp" >"$RUN/config.outcome" & config_pid=$!
}
