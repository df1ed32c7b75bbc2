# shellcheck shell=bash disable=SC2034
# A client without TLS gets in only with a password that somebody has used over TLS or the socket before (caching_sha2_password). The server forgets
# that when it stops, when the password changes, and at FLUSH PRIVILEGES. So this member logs in once itself, long before it becomes the primary
accounts='' login_pid=''
declare -A password=() former=() # the former one still holds: the server keeps two

warm_auth_cache() {
  [ "$state" != DOWN ] || accounts=''
  [ "$tick" = 0 ] && [ "$state" = ONLINE ] && [ "$password_changes" != 0 ] || return
  reap login_pid || return
  local file value now=$password_changes
  ask "SHOW GLOBAL STATUS LIKE 'Com_flush';" && now+=$row || return
  ask 'SELECT COUNT(*), SUM(CRC32(authentication_string)) FROM mysql.user;' && now+=$row || return
  [ "$now" != "$accounts" ] || return
  accounts=$now
  for file in "$CREDENTIALS"/password.*; do
    [ -f "$file" ] || continue
    value=$(<"$file")
    [ "$value" = "${password[$file]-}" ] || former[$file]=${password[$file]-} password[$file]=$value
  done
  log_in & login_pid=$!
}
log_in() {
  local file value
  for file in "${!password[@]}"; do
    for value in "${former[$file]}" "${password[$file]}"; do
      [ -z "$value" ] || "$MYSQL" --defaults-file=<(printf '[client]\nuser=%s\npassword=%s\n' "$(quoted "${file##*/password.}")" "$(quoted "$value")") \
        --socket="$SOCKET" --execute='' >/dev/null 2>&1
    done
  done
}
