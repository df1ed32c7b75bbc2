# shellcheck shell=bash
# Keeps the binary logs within their share of the volume. Runs in the background, on the variables of tend_volume (agent-storage.sh).
MIB=1048576
PURGE_RESERVE=$VOLUME/purge-reserve # PURGE writes a new index before it deletes anything, so on a full volume this file makes room
brief_sql() { timeout 10 "${CLIENT_COMMAND[@]}" "$@" 2>&1; }

# What the server knows against a purge. One that has timed out here may still wait there, and more of them would use up the connections.
# Not information_schema.PROCESSLIST: its temporary table needs room on the volume
own_retention='@@global.expire_logs_days > 0'
# After SET GLOBAL … = DEFAULT, as for a removed entry of spec.config, the source stays DYNAMIC: only the value tells
! at_least 8.0.0 || own_retention="EXISTS (SELECT 1 FROM performance_schema.variables_info JOIN performance_schema.global_variables USING (VARIABLE_NAME)
  WHERE VARIABLE_SOURCE <> 'COMPILED' AND VARIABLE_NAME IN ('binlog_expire_logs_seconds', 'binlog_expire_logs_auto_purge', 'expire_logs_days')
  AND (VARIABLE_SOURCE <> 'DYNAMIC' OR CONCAT(VARIABLE_NAME, '=', VARIABLE_VALUE)
    NOT IN ('binlog_expire_logs_seconds=2592000', 'binlog_expire_logs_auto_purge=ON', 'expire_logs_days=0')))"
purge_obstacles="SELECT IF($own_retention, 'retention', ''),
  IF(EXISTS (SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_INFO LIKE 'PURGE %'), 'purging', ''),
  IF(EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'RECOVERING' AND MEMBER_ID <> @@server_uuid), 'recovery', '')"

purge_logs() { # purge_logs always|default|never. Sets `held`: why logs stay that are due, and `wanted`: the log before which all should be archived now
  local over_share=$((log_bytes - share)) over_room=$((volume * 15 / 100 - free)) last_room=$((volume * 12 / 100))
  local count due urgent safe obstacles burst=0 index
  # A run follows each new log at once, so what newer logs hold was written within about a tick. As much will come before the next run
  for ((index = ${#log_sizes[@]} - 1; newest_log > 0 && index > 0 && log_numbers[index] > newest_log; index--)); do
    burst=$((burst + log_sizes[index]))
  done
  over_room=$((over_room + 4 * burst))
  [ -s "$PURGE_RESERVE" ] || [ "$free" -lt $((16 * MIB)) ] || head -c "$MIB" /dev/urandom >"$PURGE_RESERVE"
  count_oldest $((over_share > over_room ? over_share : over_room)); due=$count
  count_oldest $(((last_room < 1024 * MIB ? last_room : 1024 * MIB) + burst - free)); urgent=$count
  [ "$1" != never ] || { [ "$due" = 0 ] || held=retention; return; }
  count_archived
  [ "$due" -gt 0 ] || return
  obstacles=$(brief_sql -e "$purge_obstacles") && [[ $obstacles != *purging* ]] ||
    { say "binary logs are not purged: the server is busy ($obstacles)"; held=refused; return; }
  [[ $1 = always || $obstacles != *retention* ]] || { held=retention; return; }

  # whoever else needs the logs keeps them, until the volume is about to be full
  if ! can_clone; then count=0 held=version
  elif [[ $obstacles = *recovery* ]]; then count=0 held=recovery
  elif [ "$safe" -lt "$due" ]; then count=$safe held=archive
  else count=$due; fi
  if [ "$urgent" -gt "$count" ]; then
    say "only $((free / MIB)) MiB are free: purging binary logs that may still be needed ($held)"
    count=$urgent
  fi
  [ "$count" = 0 ] || purge_oldest "$count" "$urgent" || held=refused
}

count_oldest() { # count_oldest BYTES: sets `count` to the number of oldest logs that free so much. The newest is open, and stays
  local left=$1
  for ((count = 0; left > 0 && count < ${#log_sizes[@]} - 1; count++)); do left=$((left - log_sizes[count])); done
}
count_archived() { # sets `safe`: how many logs the archive does not need. Wants it called at half the share, so that no purge has to wait
  local waiting=$log_bytes newest=$((${#log_sizes[@]} - 1))
  [ -s "$CONFIG/archive-url" ] || { safe=$newest; return; }
  for ((safe = 0; safe < newest && log_numbers[safe] < archived_log; safe++)); do waiting=$((waiting - log_sizes[safe])); done
  if ((safe < newest && (waiting > share / 2 || safe < due))); then wanted=${log_numbers[newest]}; fi
}

purge_oldest() { # purge_oldest COUNT URGENT: fails when some of them stay
  local keep=${log_numbers[$1]} at_most=${log_numbers[$2]} statement answer
  printf -v statement "SET SESSION lock_wait_timeout = 1; PURGE BINARY LOGS TO 'binlog.%06d'" "$keep"
  [ "$free" -ge "$MIB" ] || rm -f "$PURGE_RESERVE"
  answer=$(brief_sql --show-warnings -e "$statement")
  measure_volume || exit
  # 1867: a log stays for as long as somebody reads it. The server does not tell who, and readers connect again
  if [[ $answer = *'Code 1867'* ]] && [ "${log_numbers[0]}" -lt "$at_most" ]; then
    say 'the volume is nearly full: disconnecting the readers of the binary log'
    brief_sql -e "SELECT CONCAT('KILL ', PROCESSLIST_ID, ';') FROM performance_schema.threads WHERE PROCESSLIST_COMMAND LIKE 'Binlog Dump%'" |
      brief_sql --force >/dev/null
    answer=$(brief_sql --show-warnings -e "DO SLEEP(0.1); $statement")
    measure_volume || exit
  fi
  [ "${log_numbers[0]}" -ge "$keep" ] || { say "binary logs are not purged: ${answer:-the server does not answer in time}"; return 1; }
}
