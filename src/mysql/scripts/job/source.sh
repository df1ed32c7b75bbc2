# shellcheck shell=bash
# The server of spec.follow, for the seed Job.
SOURCE_CA=$FOLLOW_SECRET/ca.crt
SYSTEM_SCHEMAS="'mysql', 'sys', 'information_schema', 'performance_schema'"
BASE_TABLES="FROM information_schema.TABLES WHERE TABLE_SCHEMA NOT IN ($SYSTEM_SCHEMAS) AND TABLE_TYPE = 'BASE TABLE'"
# Not ours, and not those with which a provider runs its service
USER_ACCOUNTS="user NOT IN ('', 'root', 'mysql', 'mysql_operator', 'mysql_replication', 'mysql_metrics')
  AND NOT REGEXP_LIKE(CONVERT(user USING utf8mb4), '^(mysql[.]|rds.*admin|cloudsql(?!superuser)|azure_superuser)')"
PASSWORD_PLUGINS="'caching_sha2_password', 'sha256_password', 'mysql_native_password'"

read_source() { # read_source SETTINGS (src/mysql/follow-settings.ts). Fails without the CA that they ask for
  local tls
  read -r _ source_host source_port tls <<<"$1"
  source_user=$(<"$FOLLOW_SECRET/username") source_password=$(<"$FOLLOW_SECRET/password") source_ca=''
  source_options=("--defaults-file=$RUN/source.cnf" "--host=$source_host" "--port=$source_port" --protocol=TCP --default-character-set=utf8mb4)
  if [ "$tls" = verify ]; then
    [ -s "$SOURCE_CA" ] || return
    source_ca=$SOURCE_CA source_options+=(--ssl-mode=VERIFY_CA "--ssl-ca=$SOURCE_CA")
  else source_options+=(--ssl-mode=REQUIRED); fi
  (umask 077; printf '%s\n' '[client]' "user = $(quoted "$source_user")" "password = $(quoted "$source_password")" >"$RUN/source.cnf")
}

ask_source() { # ask_source STATEMENTS [OPTION…]: sets `answer`, which is the error when it fails. information_schema is slow with many tables
  answer=$(timeout "${source_timeout:-120}" "$MYSQL" "${source_options[@]}" --connect-timeout=3 --batch --skip-column-names --binary-mode "${@:2}" \
    2>&1 < <(printf '%s;\n' "SET sql_mode = '', sql_big_selects = ON, group_concat_max_len = 1073741824" "$1"))
}
error_number() { if [[ $1 =~ ERROR\ ([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo 2003; fi; } # of a client's output; none is a timeout
