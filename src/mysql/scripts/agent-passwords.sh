# shellcheck shell=bash disable=SC2034
# Sets this member's accounts again when the Secret has changed. Only for a running server: a starting one gets the new Secret.
# For other jobs, which never see a password: the counters `account_changes` (this member's own) and `password_changes` (those of spec.users).
account_changes=0 password_changes=0 passwords=''
read_passwords() { # sets `secret` to those of this member's own accounts
  read_secret "$CREDENTIALS"/password.*
  [ "$secret" = "$passwords" ] || passwords=$secret password_changes=$((password_changes + 1))
  read_secret "$CREDENTIALS"/{operator,replication,root,user-root}-password
}
read_passwords; known=$secret taken='' rotate_pid='' next_try=0 rotate_pause=0

rotate_passwords() {
  [ "$state" != DOWN ] && reap rotate_pid || return
  case $code in
    0) known=$taken account_changes=$((account_changes + 1)) ;; # news for the operator, which was locked out until now
    2) next_try=0 rotate_pause=$REPEAT ;;
  esac
  [ "$tick" = 0 ] || return
  read_passwords
  [ "$secret" != "$known" ] || return
  # A password that the server refuses is tried less and less often, because each time a secondary is writable for a moment
  [ "$secret" = "$taken" ] || next_try=0 rotate_pause=$REPEAT
  [ "$SECONDS" -ge "$next_try" ] || return
  # A Secret that is refused in part has still changed some accounts. Forget the old one, so that its return counts as a change
  known='' taken=$secret next_try=$((SECONDS + rotate_pause)); double rotate_pause
  set_accounts & rotate_pid=$!
}

backup_locks="SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK') AND LOCK_TYPE = 'SHARED'"
set_accounts() { # returns 2 when a backup holds its lock: try again later
  local statements trouble
  statements=$(bash "$SCRIPTS/accounts.sh" running) || return # accounts.sh has logged what is missing
  [ "$(sql -e "$backup_locks")" = 0 ] || return 2
  trouble=$(printf '%s\n' "$statements" | sql --force 2>&1 >/dev/null)
  [ -z "$trouble" ] || { say "accounts not set: $trouble"; return 1; }
  say "accounts set again: the Secret has changed"
}

# Publishes `root`: ok, denied or missing (src/controller/decide/root-warnings.ts). It tries the Secret's password whenever an account may have changed
account_counters="SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_alter_user', 'Com_create_user', 'Com_drop_user', 'Com_rename_user', 'Com_set_password');"
ROOT_CHECK_ADDRESS=127.0.0.250 # by this source address, the agent knows that it is no client
root_pid='' root_seen='' root_tried=''
check_root() {
  local now=$client_pid$taken
  [ "$state" = ONLINE ] && [ "$tick" = 0 ] && reap root_pid || return
  case $code in
    '') ;;
    0) publish root ok "${published[root]-}" ;; # no news the first time
    3) publish root denied news ;;
    4) publish root missing news ;;
    *) root_tried='' ;;
  esac
  [ -z "$rotate_pid" ] && ask "$account_counters SELECT 'end';" && [[ $row = Com_* ]] || return
  while [[ $row = Com_* ]]; do now+=$row; read -r -t 2 row <&8 || { disconnect; return; }; done
  # a statement counts when it begins, so its effect may show only in the next look
  [ "$now" = "$root_seen" ] || { root_seen=$now; return; }
  [ "$now" = "$root_tried" ] || { root_tried=$now; try_root & root_pid=$!; }
}
try_root() { # over TCP, as the socket leads to root@localhost. With a database that cannot exist, no session begins
  local file=$CREDENTIALS/user-root-password
  [ -e "$file" ] || file=$CREDENTIALS/root-password
  [ "$(timeout 10 "${CLIENT_COMMAND[@]}" -e "SELECT COUNT(*) FROM mysql.user WHERE User = 'root' AND Host = '%'")" != 0 ] || return 4
  case $(timeout 10 "$MYSQL" --defaults-file=<(printf '[client]\nuser=root\npassword=%s\n' "$(quoted "$(<"$file")")") \
    --default-character-set=utf8mb4 --bind-address="$ROOT_CHECK_ADDRESS" --host=127.0.0.1 --port="$PORT" --database='none ' --execute='' 2>&1) in
    *'ERROR 1102 '* | *'ERROR 1049 '* | *'ERROR 1044 '*) return 0 ;;
    *'ERROR 1045 '* | *'ERROR 1862 '* | *'ERROR 3118 '*) return 3 ;;
    *) return 1 ;;
  esac
}
