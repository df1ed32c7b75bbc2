# shellcheck shell=bash disable=SC2034
# Makes the server present the mounted certificate when that has changed. Also at each start, as the init_file may have ended before it came to that.
tls_loaded='' tls_offered='' tls_reload_pid=''

reload_tls() {
  [ "$state" != DOWN ] || { tls_loaded=''; return; }
  reap tls_reload_pid || return
  [ "$code" != 0 ] || tls_loaded=$tls_offered
  [ "$tick" = 0 ] || return
  read_secret "$TLS"/*
  [ -n "$secret" ] && [ "$secret" != "$tls_loaded" ] || return
  tls_offered=$secret
  set_pair & tls_reload_pid=$!
}
set_pair() {
  local trouble
  trouble=$(show_pair | sql 2>&1 >/dev/null) && return
  # a pair that the server refuses is left until it changes: the one before it is still shown
  [[ $trouble != 'ERROR 3888 '* ]] || { say "the certificate in $TLS is not taken: $trouble"; return 0; }
  return 1
}
