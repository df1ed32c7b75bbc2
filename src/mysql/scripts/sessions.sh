# shellcheck shell=bash
# Closes sessions of applications, for the member agent and for stop.sh.
close_sessions() { # close_sessions CONDITION. Never on a server that takes writes, and only those over TCP
  local kills
  # information_schema.PROCESSLIST would need room on the volume
  kills=$(sql -e "SELECT CONCAT('KILL ', PROCESSLIST_ID, ';') FROM performance_schema.threads WHERE @@global.super_read_only AND
    CONNECTION_TYPE IN ('TCP/IP', 'SSL/TLS') AND PROCESSLIST_USER NOT IN ('mysql_operator', 'mysql_replication') AND $1" 2>/dev/null) || return
  [ -n "$kills" ] || return 0
  printf '%s\n' "$kills" | sql --force 2>/dev/null # one may have ended by itself
  kills=${kills//[^;]/}
  say "closed ${#kills} sessions, so that their clients connect again"
}
