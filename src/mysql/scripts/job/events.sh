# shellcheck shell=bash
# Turns off the scheduled events in the data of a new follower, where no agent runs yet (docs/adr/0028).
EVENT_FINGERPRINT="CAST(SHA2(CONCAT_WS(' ', HEX(EVENT_SCHEMA), HEX(EVENT_NAME), HEX(DEFINER), UNIX_TIMESTAMP(LAST_ALTERED)), 256) AS BINARY)"

event_sql() { # event_sql STATEMENTS [OPTION…]. The two modes keep a backslash in a name from meaning anything to the client
  printf '%s;\n' "SET sql_mode = 'NO_BACKSLASH_ESCAPES', time_zone = '+00:00', sql_safe_updates = OFF" \
    'SET lock_wait_timeout = 2, innodb_lock_wait_timeout = 2, wait_timeout = 30' "$1" | sql --raw --binary-mode "${@:2}"
}

backquoted_sql() { echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"; } # arguments of CONCAT
# ALTER EVENT stores the account and the character set of its session, and the body is read in that character set from then on
event_alteration() { # event_alteration FROM CHARSET: the statement up to the event's name; nothing when that character set cannot spell it
  local host="SUBSTRING_INDEX(DEFINER, '@', -1)" text
  text="CONCAT('ALTER DEFINER = ', $(backquoted_sql "LEFT(DEFINER, CHAR_LENGTH(DEFINER) - CHAR_LENGTH($host) - 1)"), '@', $(backquoted_sql "$host"),
    ' EVENT ', $(backquoted_sql EVENT_SCHEMA), '.', $(backquoted_sql 'EVENT_NAME COLLATE utf8_bin'))"
  event_sql "SET character_set_results = $2; SELECT $text $1 AND HEX(CONVERT(CONVERT($text USING $2) USING utf8mb4)) = HEX($text)"
}

disable_events() { # as replication stores them: one that ran on a follower would write what the source writes too
  local found fingerprint charset collation alter
  found=$(event_sql "SELECT $EVENT_FINGERPRINT, CHARACTER_SET_CLIENT, COLLATION_CONNECTION FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'") || return
  while read -r fingerprint charset collation; do
    [ -n "$fingerprint" ] || continue
    alter=$(event_alteration "FROM information_schema.EVENTS WHERE $EVENT_FINGERPRINT = '$fingerprint'" "$charset") && [ -n "$alter" ] &&
      event_sql "SET collation_connection = '$collation'; $alter $(disable_on_replica)" --default-character-set="$charset" || return
  done <<<"$found"
}
