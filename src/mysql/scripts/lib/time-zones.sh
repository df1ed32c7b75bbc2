# shellcheck shell=bash
# Loads MySQL's time zone tables from the image's zoneinfo files. Each server loads them outside the binary
# log, and only if its tables are empty (docs/adr/0030).
ZONEINFO=${ZONEINFO:-/usr/share/zoneinfo}
TZINFO_TO_SQL=${TZINFO_TO_SQL:-${MYSQL}_tzinfo_to_sql}
# A file in the data directory that marks the time zones as loaded, so that later starts skip the attempt.
ZONES_MARKER='time-zones-loaded'
# A file that exists if this start sets default_time_zone only after it has loaded the time zones.
ZONE_DEFERRED=$RUN/time-zone-deferred
HAS_ZONES='EXISTS (SELECT 1 FROM mysql.time_zone_name)'

can_load_zones() { [ -d "$ZONEINFO" ] && command -v "$TZINFO_TO_SQL" >/dev/null; }
# Prints the SQL that loads the time zones in one transaction, which also works in an init_file. Fails and
# prints nothing if the image has no time zones.
zone_statements() (
  can_load_zones && work=$(mktemp -d) || exit 1
  trap 'rm -rf "$work"' EXIT
  # Skip posix/ and right/, which repeat every zone and would triple the load time.
  mkdir "$work/zones" && ln -s "$ZONEINFO"/* "$work/zones" && rm -f "$work/zones"/{posix,right} &&
    "$TZINFO_TO_SQL" "$work/zones" >"$work/sql" 2>/dev/null && [ "$(tail -n 1 "$work/sql")" = 'COMMIT;' ] || exit 1
  exec <"$work/sql"
  line=''
  # Skip the TRUNCATE statements with which the output of mysql_tzinfo_to_sql begins.
  until [[ $line = INSERT* ]]; do read -r line || exit 1; done
  lines "SET SESSION sql_log_bin = 0, sql_mode = '', sql_safe_updates = OFF, completion_type = NO_CHAIN;" 'USE mysql;' 'START TRANSACTION;' \
    "SET @finish = IF($HAS_ZONES, 'DO 0', 'COMMIT');" 'DELETE FROM time_zone_name;' "$line"
  head -n -1
  lines 'PREPARE finish FROM @finish;' 'EXECUTE finish;' 'ROLLBACK;'
)

# Prints the default_time_zone of my.cnf, unless it is SYSTEM or an offset.
named_default_zone() {
  local pattern='.*--(loose[-_])?default[-_]time[-_]zone=([^ ]*)'
  [[ $("$MYSQLD" --defaults-file="$RUN/my.cnf" --print-defaults) =~ $pattern ]] || return 0
  case ${BASH_REMATCH[2]^^} in SYSTEM | [-+]*) ;; *) printf '%s' "${BASH_REMATCH[2]}" ;; esac
}
# True if the image has the named time zone. Like MySQL, the check ignores case.
image_has_zone() (
  can_load_zones && cd "$ZONEINFO" || exit 1
  for file in * */* */*/*; do
    case $file in posix/* | right/* | *.*) ;; *) [ "${file,,}" != "${1,,}" ] || [ ! -f "$file" ] || exit 0 ;; esac
  done
  exit 1
)

# Prints the statements for a member's init_file that load the time zones, if they are not loaded yet.
zones_at_start() {
  local zone
  rm -f "$ZONE_DEFERRED"
  # After a clone, this start replaces the tables with the donor's, so the marker no longer applies.
  [ ! -e "$DATA/#clone/#replace_files" ] || rm -f "$DATA/$ZONES_MARKER"
  [ ! -e "$DATA/$ZONES_MARKER" ] && zone_statements || return 0
  # Set a named default zone only after the load, because mysqld would look it up before it runs the
  # init_file.
  zone=$(named_default_zone)
  [ -n "$zone" ] && image_has_zone "$zone" || return 0
  echo "SET GLOBAL time_zone = $(quoted "$zone");"
  : >"$ZONE_DEFERRED"
}
# Prints an error message if the image lacks the default time zone. --validate-config does not check that.
refused_zone() {
  local zone; zone=$(named_default_zone)
  [ -z "$zone" ] || image_has_zone "$zone" ||
    echo "the image has no time zone '$zone': set spec.config.default_time_zone to a name in its $ZONEINFO, or to an offset such as \"+01:00\""
}
