# shellcheck shell=bash disable=SC2034
# Runs follow.sh on a member of a follower after each change of its role, and publishes its last line as `follow`.
follow_group=$(follower_group) follow_pid='' follow_role='' follow_told=''

follow_source() {
  local line=''
  [ -n "$follow_group" ] && [ "$state" != DOWN ] || return
  { read -r line <"$RUN/follow-result"; } 2>/dev/null
  [ "$role" = PRIMARY ] || publish follow ''
  [ "$role" != PRIMARY ] || [ -z "$line" ] || publish follow "$line" news
  # the operator may have looked while there was no session to tell it
  [ "$follow_told" = "$client_pid" ] || [ -z "${published[follow]-}" ] || follow_told=$client_pid published_news=$((published_news + 1))
  reap follow_pid || return
  case $code in
    '') ;;
    0) published_news=$((published_news + 1)) ;; # perhaps promoted
    3) follow_role=SECONDARY ;;
    4) follow_role=unasked; : >"$RUN/follow-result"; publish follow '' news ;;
    *) follow_role=''; publish follow '' news ;;
  esac
  [ "$state" = ONLINE ] || { follow_role=''; return; }
  [ "$role" != "$follow_role" ] || return
  [ "$follow_role" != unasked ] || [ -s "$CONFIG/follow" ] || return
  follow_role=$role
  : >"$RUN/follow-result"
  bash "$SCRIPTS/follow.sh" & follow_pid=$!
}
