#!/usr/bin/env bash
# Runs on a follower's primary until it is promoted or demoted: keeps the channel from the source running, and promotes when that is asked for
# (docs/adr/0033). After each look it writes one line for the agent to publish (src/mysql/channel.ts).
# It exits with 0 after the promotion, with 3 on a secondary, and with 4 without settings.
set -uo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/events.sh"
. "$SCRIPTS/source.sh"
. "$SCRIPTS/follow-channel.sh"
. "$SCRIPTS/follow-source.sh"
. "$SCRIPTS/follow-promote.sh"
GRACE=$((2 * ${REPEAT:-10})) # seconds in which a source may fail over without that being news
LAG_STEPS=(86400 21600 3600 900 300 60 30 10) # each change wakes the function
exec 7<> <(:)
CLIENT_COMMAND+=("--init-command=SET sql_mode = ''") # spec.config may make a backslash a plain character
GROUP=$(follower_group)
PROMOTED=${GROUP:0:14}9${GROUP:15}:1 # src/mysql/follower.ts
trouble='' trouble_since='' told=starting told_time=- was_open=yes

look_at_self() { # sets `standing`, `own_id` and `own_gtids`. Until its backlog is applied, a new primary would fetch those transactions twice
  local row is_open
  row=$(sql -e "SELECT CASE WHEN GTID_SUBSET('$PROMOTED', @@global.gtid_executed) THEN 'promoted' WHEN NOT $IS_PRIMARY THEN 'secondary'
    WHEN $HAS_BACKLOG OR EXISTS (SELECT 1 FROM performance_schema.threads WHERE NAME LIKE '%/THD_primary_election%' OR NAME LIKE '%/THD_group_action%')
    THEN 'elected' ELSE 'primary' END, @@server_id, NOT (@@global.super_read_only AND $(is_fenced)), REPLACE(@@global.gtid_executed, '\n', '')") || return
  read -r standing own_id is_open own_gtids <<<"$row"
  # accounts.sh lifts super_read_only for a moment
  if [ "$standing $is_open $was_open" = 'primary 1 yes' ] && [ -s "$CONFIG/follow" ]; then
    say 'a follower takes no writes: making it read-only again'
    sql -e "SET GLOBAL super_read_only = NOT $IS_PRIMARY; DO $(member_action disable)"; sql -e 'SET GLOBAL super_read_only = ON'
  fi
  was_open=${is_open/1/yes}
}

tell() {
  local step lag=0
  if [ -z "$trouble" ]; then trouble_since='' told=running; else trouble_since=${trouble_since:-$SECONDS}; fi
  case $trouble in
    '') ;;
    starting) [ "$told" != running ] || [ $((SECONDS - trouble_since)) -lt "$GRACE" ] || told=starting ;;
    source:2* | receiver:* | ahead) [ $((SECONDS - trouble_since)) -lt "$GRACE" ] || told=$trouble ;;
    *) told=$trouble ;;
  esac
  for step in "${LAG_STEPS[@]}"; do [ "$lag_seconds" -lt "$step" ] || { lag=$step; break; }; done
  # the time would move on beside an idle source, and be news at every look
  if [ "$told" = running ]; then told_time=-; elif [ "$told_time" = - ]; then told_time=${caught_up_at:--}; fi
  echo "$told $lag $told_time ${awaited:--} ${other_accounts:--}" >"$RUN/follow-result"
}

await_look() { # five seconds at rest. It starts no process, and ends when the settings change
  local quarters=20 now
  [ "$told" != starting ] && [ -z "$trouble" ] || quarters=4
  [ "$mode" = follow ] || quarters=1
  [ -z "$trouble" ] || [ $((SECONDS - trouble_since)) -lt "$GRACE" ] || quarters=20
  for ((; quarters > 0; quarters--)); do
    read -r -t 0.25 -u 7 _
    now=''; { read -r now <"$CONFIG/follow"; } 2>/dev/null
    [ "$now" = "$settings" ] || return 0
  done
}

while look_at_self; do
  settings=''; { read -r settings <"$CONFIG/follow"; } 2>/dev/null
  if [ -z "$settings" ] || [ "$standing" = promoted ] || [ "$standing" = secondary ]; then
    drop_channel || exit 1
    case $standing in promoted) exit 0 ;; secondary) rm -f "$SOURCE_EVENTS"; exit 3 ;; *) exit 4 ;; esac
  fi
  trouble='' awaited=''
  if read_source "$settings"; then look_at_source; else trouble=secret; fi
  if [ "$standing" = primary ]; then
    look_at_channel || exit 1
    [ "$mode" = force ] || tend_channel
    [ "$mode" = follow ] || ! may_promote || { tell; promote || exit 1; exit 0; }
  else trouble=${trouble:-starting}; fi
  measure_lag
  tell
  await_look
done
exit 1
