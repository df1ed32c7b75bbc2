# shellcheck shell=bash
# Checks once after each start whether the init_file has loaded the time zones.
zones_client=''
confirm_time_zones() {
  [ -n "$connected" ] && [ "$zones_client" != "$client_pid" ] || return
  if [ ! -e "$DATA/$ZONES_MARKER" ] && can_load_zones; then
    ask "SELECT $HAS_ZONES, @@global.time_zone;" || return
    if [ "${row#* }" = SYSTEM ] && [ -e "$ZONE_DEFERRED" ]; then
      say 'the time zones were not loaded: ending mysqld, which would serve in the wrong zone'
      ask 'SHUTDOWN; SELECT 1;' || return
    elif [ "${row%% *}" = 1 ]; then
      : >"$DATA/$ZONES_MARKER"
    fi
  fi
  zones_client=$client_pid
}
