# shellcheck shell=bash
# Named time zones, from the files of the image. Each server gets them outside the binary log, and only while it has none (docs/adr/0030).
ZONEINFO=${ZONEINFO:-/usr/share/zoneinfo}
TZINFO_TO_SQL=${TZINFO_TO_SQL:-${MYSQL}_tzinfo_to_sql}
ZONES_MARKER='time-zones-loaded'  # in a data directory: it saves a start the attempt
ZONE_DEFERRED=$RUN/time-zone-deferred # this start sets default_time_zone only after the load
HAS_ZONES='EXISTS (SELECT 1 FROM mysql.time_zone_name)'

can_load_zones() { [ -d "$ZONEINFO" ] && command -v "$TZINFO_TO_SQL" >/dev/null; }
# One transaction, also fit for an init_file. Fails and prints nothing when the image has no zones
zone_statements() (
  can_load_zones && work=$(mktemp -d) || exit 1
  trap 'rm -rf "$work"' EXIT
  # posix/ and right/ repeat every zone, and would triple the time
  mkdir "$work/zones" && ln -s "$ZONEINFO"/* "$work/zones" && rm -f "$work/zones"/{posix,right} &&
    "$TZINFO_TO_SQL" "$work/zones" >"$work/sql" 2>/dev/null && [ "$(tail -n 1 "$work/sql")" = 'COMMIT;' ] || exit 1
  exec <"$work/sql"
  line=''
  until [[ $line = INSERT* ]]; do read -r line || exit 1; done # without the tool's TRUNCATEs
  lines "SET SESSION sql_log_bin = 0, sql_mode = '', sql_safe_updates = OFF, completion_type = NO_CHAIN;" 'USE mysql;' 'START TRANSACTION;' \
    "SET @finish = IF($HAS_ZONES, 'DO 0', 'COMMIT');" 'DELETE FROM time_zone_name;' "$line"
  head -n -1
  lines 'PREPARE finish FROM @finish;' 'EXECUTE finish;' 'ROLLBACK;'
)

named_default_zone() { # default_time_zone of my.cnf, unless it is SYSTEM or an offset
  local pattern='.*--(loose[-_])?default[-_]time[-_]zone=([^ ]*)'
  [[ $("$MYSQLD" --defaults-file="$RUN/my.cnf" --print-defaults) =~ $pattern ]] || return 0
  case ${BASH_REMATCH[2]^^} in SYSTEM | [-+]*) ;; *) printf '%s' "${BASH_REMATCH[2]}" ;; esac
}
image_has_zone() ( # MySQL ignores the case of a name
  can_load_zones && cd "$ZONEINFO" || exit 1
  for file in * */* */*/*; do
    case $file in posix/* | right/* | *.*) ;; *) [ "${file,,}" != "${1,,}" ] || [ ! -f "$file" ] || exit 0 ;; esac
  done
  exit 1
)

zones_at_start() { # prints statements for the init_file of a member
  local zone
  rm -f "$ZONE_DEFERRED"
  [ ! -e "$DATA/#clone/#replace_files" ] || rm -f "$DATA/$ZONES_MARKER" # this start takes the donor's tables
  [ ! -e "$DATA/$ZONES_MARKER" ] && zone_statements || return 0
  # mysqld looks its default zone up before it reads the init_file
  zone=$(named_default_zone)
  [ -n "$zone" ] && image_has_zone "$zone" || return 0
  echo "SET GLOBAL time_zone = $(quoted "$zone");"
  : >"$ZONE_DEFERRED"
}
refused_zone() { # --validate-config does not look the zone up
  local zone; zone=$(named_default_zone)
  [ -z "$zone" ] || image_has_zone "$zone" ||
    echo "the image has no time zone '$zone': set spec.config.default_time_zone to a name in its $ZONEINFO, or to an offset such as \"+01:00\""
}
