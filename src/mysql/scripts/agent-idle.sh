# shellcheck shell=bash disable=SC2034
# Whether this member has had a client within spec.sleep.afterIdle, and which users. The totals catch a connection between two polls. Failed logins
# and TCP probes have no user. The agent's own logins and scheduled events come from localhost, and count only for as long as one of them lasts.
idle_query="SELECT IF(@@performance_schema, JSON_ARRAYAGG(fact), 'unknown=open') FROM ("
idle_query+="SELECT CONCAT(HEX(u.USER), '=', u.TOTAL_CONNECTIONS - IFNULL(a.TOTAL_CONNECTIONS, 0) - IFNULL(r.TOTAL_CONNECTIONS, 0)) AS fact FROM performance_schema.users u"
idle_query+=" LEFT JOIN performance_schema.accounts r ON r.USER = u.USER AND r.HOST = '$ROOT_CHECK_ADDRESS'"
idle_query+=" LEFT JOIN performance_schema.accounts a ON a.USER = u.USER AND a.HOST = 'localhost' WHERE u.USER NOT IN ('', 'mysql')"
idle_query+=" UNION SELECT CONCAT('lost=', VARIABLE_VALUE) FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Performance_schema_users_lost'"
idle_query+=" UNION SELECT CONCAT(HEX(PROCESSLIST_USER), '=', IF(CONNECTION_TYPE IS NULL OR PROCESSLIST_HOST = 'localhost', CONCAT('local', THREAD_ID), 'open'))"
idle_query+=" FROM performance_schema.threads WHERE PROCESSLIST_ID <> CONNECTION_ID() AND PROCESSLIST_USER <> ''"
idle_query+=" AND (CONNECTION_TYPE IS NOT NULL OR NAME = 'thread/sql/event_worker')) facts;"
LOCAL_SECONDS=3 # the agent's own sessions are shorter
declare -A logins=() used_at=() local_since=()
counted_since='' sleep_settings=''

watch_idle() {
  local settings='' after ignored user users=''
  [ ! -f "$CONFIG/sleep" ] || read -r settings <"$CONFIG/sleep"
  [ -n "$settings$sleep_settings" ] || return 0
  if [ "$state" != ONLINE ] || [ "$settings" != "$sleep_settings" ]; then
    sleep_settings=$settings counted_since='' used_at=()
    publish sleep "$settings"
    publish idle ''
  fi
  [ "$state" = ONLINE ] && [ -n "$settings" ] || return 0
  # once it is idle, the operator may stop it on this word
  [ "$tick" = 0 ] || [ -z "$counted_since" ] || [ -n "${published[idle]-}" ] || return 0
  after=${settings%% *} ignored=" ${settings#* } "
  ask "$idle_query" || { counted_since=''; publish idle '' news; return; }
  count_connections "$ignored"
  : "${counted_since:=$SECONDS}"
  for user in "${!used_at[@]}"; do
    if [ $((SECONDS - ${used_at[$user]})) -lt "$after" ]; then users+=" $user"; else unset "used_at[$user]"; fi
  done
  for user in "${!local_since[@]}"; do
    [ $((SECONDS - ${local_since[$user]})) -lt "$LOCAL_SECONDS" ] || { users+=' local'; break; }
  done
  publish used_by "${users# }" news
  if [ -z "$users" ] && [ $((SECONDS - counted_since)) -ge "$after" ]; then publish idle yes news; else publish idle '' news; fi
}

count_connections() { # count_connections IGNORED: from `row`
  local fact user value
  for fact in ${row//[\[\]\",]/ }; do
    user=${fact%=*} value=${fact#*=}
    [[ $1 != *" $user "* ]] || continue
    case $value in
      open) used_at[$user]=$SECONDS ;;
      local*) : "${local_since[$value]:=$SECONDS}" ;;
      *)
        [ -z "$counted_since" ] || [ "$value" = "${logins[$user]-0}" ] || used_at[$user]=$SECONDS
        logins[$user]=$value
        ;;
    esac
  done
  for value in "${!local_since[@]}"; do [[ $row = *"=$value\""* ]] || unset "local_since[$value]"; done
}
