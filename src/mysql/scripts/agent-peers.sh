# shellcheck shell=bash disable=SC2034
# A member of an earlier release has no time zones, and log_bin_trust_function_creators off. Its applier would stop at a statement that this member
# accepts as the primary. So this member gives it both as soon as they share a group (docs/adr/0030).
peers_seen='' peers_pid='' peers_retry_at='' peers_backoff=1

align_peers() {
  [ "$state $role $unreachable $total" = "$peers_seen" ] || peers_seen="$state $role $unreachable $total" peers_retry_at=0 peers_backoff=1
  reap peers_pid || return
  if [ "${code:-0}" != 0 ]; then peers_retry_at=$((SECONDS + peers_backoff)); double peers_backoff; fi
  [ -n "$peers_retry_at" ] && [ "$SECONDS" -ge "$peers_retry_at" ] || return
  peers_retry_at=''
  # remote_sql cannot verify the certificate of an older server
  [ "$state $unreachable" = 'ONLINE 0' ] && [ "$total" -gt 1 ] && at_least 8.0.16 || return
  align_all & peers_pid=$!
}

align_all() { # the primary comes last: it must accept nothing that another member would refuse
  local found peer peers address trust failed=0
  trust=$(sql -e 'SELECT @@global.log_bin_trust_function_creators') &&
    found=$(sql -e "SELECT MEMBER_HOST, MEMBER_PORT, MEMBER_ROLE FROM performance_schema.replication_group_members
      WHERE MEMBER_ID <> @@server_uuid AND MEMBER_VERSION NOT LIKE '5.%' ORDER BY MEMBER_ROLE = 'PRIMARY'") || return
  [ -n "$found" ] || return 0
  mapfile -t peers <<<"$found"
  for peer in "${peers[@]}"; do
    address=${peer%$'\t'*}
    [ "$failed ${peer##*$'\t'}" != '1 PRIMARY' ] && align_peer || failed=1
  done
  return "$failed"
}
align_peer() {
  local found trusts has_zones
  found=$(remote_sql -e "SELECT @@global.log_bin_trust_function_creators, $HAS_ZONES") || return
  read -r trusts has_zones <<<"$found"
  [ "$trust $trusts" != '1 0' ] || remote_sql -e 'SET GLOBAL log_bin_trust_function_creators = ON' || return
  [ "$has_zones" = 1 ] || send_zones
}
send_zones() { # read_only stays on, so applications cannot write to a secondary meanwhile
  local statements loaded is_primary
  statements=$(zone_statements) || return 0
  is_primary="@@server_uuid <=> ($(primary_query) LIMIT 1)"
  printf '%s\n' "SET wait_timeout = 30; DO GET_LOCK('mysql_operator.time_zones', 60);" "$(unless "$is_primary" 'SET GLOBAL super_read_only = OFF')" \
    "$statements" "$(unless "$is_primary" 'SET GLOBAL super_read_only = ON')" | remote_sql
  loaded=$?
  if [ "$loaded" = 0 ]; then say "loaded the time zones on ${address/$'\t'/:}"
  else remote_sql -e "$(unless "$is_primary" 'SET GLOBAL super_read_only = ON')"; fi
  return "$loaded"
}
unless() { echo "SET @statement = IF($1, 'DO 0', '$2'); PREPARE statement FROM @statement; EXECUTE statement;"; } # unless CONDITION STATEMENT
