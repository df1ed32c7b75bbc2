# shellcheck shell=bash disable=SC2034,SC2154
# Statements about scheduled events and their record (ADR 28), for the member agent, and for the seed and the promotion of a follower.
EVENT_RECORD=mysql_operator.enabled_events
event_fingerprint() { echo "CAST(SHA2(CONCAT_WS(' ', HEX(EVENT_SCHEMA), HEX(EVENT_NAME), HEX(DEFINER), $1), 256) AS BINARY)"; }
# The same on all members, and another after every ALTER EVENT: a record that is behind enables nothing
EVENT_FINGERPRINT=$(event_fingerprint 'UNIX_TIMESTAMP(LAST_ALTERED)')

on_primary() { # on_primary STATEMENTS [OPTION…], with the client in `primary`. The two modes keep a backslash in a name from meaning anything to the client
  printf '%s;\n' "SET sql_mode = 'NO_BACKSLASH_ESCAPES', time_zone = '+00:00', sql_safe_updates = OFF" \
    'SET lock_wait_timeout = 2, innodb_lock_wait_timeout = 2, wait_timeout = 30' "$1" | "$primary" --raw --binary-mode "${@:2}"
}
has_event_record() { # fails with 1 when there is none, and with 2 when the server does not tell
  local found
  found=$(on_primary "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${EVENT_RECORD%.*}' AND TABLE_NAME = '${EVENT_RECORD#*.}'") || return 2
  [ -n "$found" ]
}
make_event_record() { # IF NOT EXISTS alone would be a transaction each time
  has_event_record || on_primary "CREATE DATABASE IF NOT EXISTS ${EVENT_RECORD%.*};
    CREATE TABLE IF NOT EXISTS $EVENT_RECORD (fingerprint BINARY(64) PRIMARY KEY) ENGINE = InnoDB"
}

backquoted_sql() { echo "'\`', REPLACE($1, '\`', '\`\`'), '\`'"; } # arguments of CONCAT
# ALTER EVENT stores the account and the character set of its session, and the body is read in that character set from then on
event_alteration() { # event_alteration FROM CHARSET: the statement up to the event's name; nothing when that character set cannot spell it
  local host="SUBSTRING_INDEX(DEFINER, '@', -1)" text
  text="CONCAT('ALTER DEFINER = ', $(backquoted_sql "LEFT(DEFINER, CHAR_LENGTH(DEFINER) - CHAR_LENGTH($host) - 1)"), '@', $(backquoted_sql "$host"),
    ' EVENT ', $(backquoted_sql EVENT_SCHEMA), '.', $(backquoted_sql 'EVENT_NAME COLLATE utf8_bin'))"
  on_primary "SET character_set_results = $2; SELECT $text $1 AND HEX(CONVERT(CONVERT($text USING $2) USING utf8mb4)) = HEX($text)"
}

disable_events() { # as replication stores them: one that ran on a follower would write what the source writes too
  local primary=sql found fingerprint charset collation alter
  found=$(on_primary "SELECT $EVENT_FINGERPRINT, CHARACTER_SET_CLIENT, COLLATION_CONNECTION FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'") || return
  while read -r fingerprint charset collation; do
    [ -n "$fingerprint" ] || continue
    alter=$(event_alteration "FROM information_schema.EVENTS WHERE $EVENT_FINGERPRINT = '$fingerprint'" "$charset") && [ -n "$alter" ] &&
      on_primary "SET collation_connection = '$collation'; $alter $(disable_on_replica)" --default-character-set="$charset" || return
  done <<<"$found"
}
