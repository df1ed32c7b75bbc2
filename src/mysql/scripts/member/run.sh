#!/usr/bin/env bash
# PID 1 of a member: makes the data directory and runs mysqld. After a clone (exit 16) and after the first few crashes it starts mysqld
# again in place, because a container in CrashLoopBackOff would wait for minutes. It ends on a signal, or when mysqld keeps crashing.
set -uo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/memory.sh"
. "$SCRIPTS/throughput.sh"
. "$SCRIPTS/options.sh"
. "$SCRIPTS/admin.sh"
. "$SCRIPTS/server.sh"
MOST_CRASHES=5        # within CRASH_WINDOW seconds
CRASH_WINDOW=300
SHUTDOWN_IDLE=${SHUTDOWN_IDLE:-45} # seconds. A member without a majority waits 30 s for its group, and then ends in good order
START_MIB=32          # a start needs room for temporary tablespaces and redo logs
# nanoseconds that the timers of mysqld may be late. Without it, two threads of an idle mysqld wake up 100 times a second each
# (InnoDB's log governor and XCom). Sockets and locks still wake them at once.
{ echo "${TIMER_SLACK:-50000000}" >/proc/self/timerslack_ns; } 2>/dev/null
ending='' upgrading=''

group_host() { # The group knows this member by its IP. Names are gone at once when the Mysql is deleted, and no member could leave in good order
  case ${POD_IP:-} in '') echo "$HOST" ;; *:*) echo "[$POD_IP]" ;; *) echo "$POD_IP" ;; esac
}
replica_options() {
  local group; group=$(follower_group)
  [ -n "$group" ] || { echo "server_id = $((ORDINAL + 1))"; return; }
  # A replica drops every transaction that carries its own server_id, without an error. And a channel must not start outside the group
  lines "server_id = $(((1 << 30 | 16#${group:0:6} << 4) + ORDINAL))" 'skip_replica_start = ON'
}
write_config() { # the settings of this member and this version. The shared file comes last, so that spec.config wins
  server_options
  replica_options
  lines "report_host = $HOST" "report_port = $PORT" "port = $PORT" "plugin_load_add = group_replication.so"
  version_options
  admin_options
  echo "loose_group_replication_local_address = $(group_host):$(group_port)"
  memory_options
  throughput_options
  lines "${EXTRA_CONFIG:-}"
  echo "!include $RUN/shared.cnf"
}
start_mysqld() {
  set --
  upgrading=''
  if at_least 8.0.0 && holds_57_data; then
    # The start that upgrades data of 5.7 refuses the clone plugin, which every report needs, and takes the folder below for a database. So it
    # ends when the upgrade is done
    upgrading=yes; say 'upgrading the data of MySQL 5.7'
    echo 'SHUTDOWN;' >"$RUN/upgrade.sql"; set -- --init-file="$RUN/upgrade.sql"
  elif can_clone; then
    # At its first clone, mysqld begins to drop the old data before it makes this folder. If it were killed in between, nothing in
    # performance_schema.clone_status would tell that data is missing
    mkdir -p "$DATA/#clone"
  fi
  : >"$RUN/error"
  if [ "${code:-}" = 1 ]; then start_member "$@" 2> >(keep_first_error); else start_member "$@"; fi || return 1
  [ -z "$ending" ] || end # the signal came before there was a process to pass it to
}
keep_first_error() { # passes on the log of a mysqld that has failed before: `kubectl get mysql` tells why, and not only the log
  local line
  while IFS= read -r line; do
    lines "$line" >&2
    case $line in
      *'ready for connections'*) : >"$RUN/error"; exec cat >&2 ;;
      *'[ERROR] '*) [ -s "$RUN/error" ] || printf '%s' "${line##*'] '}" >"$RUN/error" ;;
    esac
  done
}
refuses_setting() { [[ $(<"$RUN/error") =~ [Uu]nknown\ (variable|option|suffix|collation|default)|while\ setting|an\ argument ]]; }
keep_running() { # keep_running SCRIPT: starts it again, whatever ended it
  local pid=''
  trap 'kill "$pid" 2>/dev/null; exit 0' TERM
  while :; do
    bash "$SCRIPTS/$1" & pid=$!
    wait "$pid"; say "$1 ended with $?: starting it again"
    pause 1
  done
}
end() { # on SIGTERM and SIGINT: a clean shutdown, within the kubelet's grace period
  ending=yes
  [ -n "$mysqld_pid" ] || return 0
  kill -TERM "$mysqld_pid" 2>/dev/null
  kill -CONT "$mysqld_pid" 2>/dev/null # a stopped process would not see the signal
}
# A shutdown that neither reads, writes nor computes waits for something that may never come, and the kubelet would kill it anyway. One that works,
# or whose work cannot be seen, has the whole grace period
await_shutdown() {
  local io last_io='' stat cpu last_cpu=0 idle=0
  while is_running; do
    io='' stat=()
    { read -r -d '' io <"/proc/$mysqld_pid/io"; read -r -a stat <"/proc/$mysqld_pid/stat"; } 2>/dev/null
    cpu=$((${stat[13]:-0} + ${stat[14]:-0})) # in hundredths of a second. Up to 4 % of a core is idling
    if [ -z "$io" ] || [ "$io" != "$last_io" ] || [ $((cpu - last_cpu)) -gt $((SHUTDOWN_IDLE * 4)) ]; then
      last_io=$io last_cpu=$cpu idle=$SECONDS
    elif [ $((SECONDS - idle)) -ge "$SHUTDOWN_IDLE" ]; then
      say "the shutdown has made no progress for $SHUTDOWN_IDLE s: killing mysqld"
      kill -KILL "$mysqld_pid" 2>/dev/null
      return
    fi
    read -r -t 0.1 -u 7 _
  done 7<> <(:)
}
lacks_room() {
  local is_full
  is_full=$(stat -f -c "%b && %a * %S >> 20 < $START_MIB" "$VOLUME" 2>/dev/null) && [ $((is_full)) = 1 ]
}
trap end TERM INT

bash "$SCRIPTS/init.sh" & wait $!; made=$?
[ -z "$ending" ] || exit 0
[ "$made" = 0 ] || exit 1
write_config >"$RUN/my.cnf"
keep_config || exit 1
rm -rf "$RUN/requests" "$RUN/stopping" # of the container before this one
keep_running tools.sh & tools_pid=$!
tune_allocator
crashes=()
while :; do
  kills=$(memory_kills) why=''
  start_mysqld || { say "mysqld cannot be given its accounts"; exit 1; }
  say "mysqld $MYSQLD_VERSION started as $HOST"
  while :; do # a trapped signal ends `wait` early: wait again until mysqld is gone
    [ -z "$ending" ] || await_shutdown
    wait "$mysqld_pid"; code=$?
    is_running || break
  done
  [ -z "$ending" ] || break
  if [ "$code" = 16 ]; then say "mysqld asked for a restart"; continue; fi
  if [ "$code" = 0 ] && [ -n "$upgrading" ]; then say 'the data is upgraded'; continue; fi
  crashes+=("$SECONDS")
  while ((SECONDS - crashes[0] > CRASH_WINDOW)); do crashes=("${crashes[@]:1}"); done
  [ "$code" != 137 ] || [ "$(memory_kills)" = "$kills" ] || why=OOMKilled # the kubelet's word for it
  [ -z "$why" ] || echo >"$RUN/oom-killed" # for the agent
  say "mysqld ended with $code (${#crashes[@]} times within $CRASH_WINDOW s)${why:+: $why, it needed more than the memory limit}"
  [ "${#crashes[@]}" -le "$MOST_CRASHES" ] || break
  ! refuses_setting || break
done
kill "$tools_pid" 2>/dev/null
rm -f "$STATE"
if [ -z "$ending" ]; then
  [ -z "$why" ] || give_up "$why"
  why=$(<"$RUN/error")
  zone=$(refused_zone)
  [[ $why != *'default time zone'* ]] || why=${zone:-$why} # ours names the way out
  ! refuses_setting || give_up "mysqld does not take its settings: $why"
  [ -z "$zone" ] || give_up "mysqld does not take its settings: $zone"
  ! lacks_room || give_up 'its volume is full: raise spec.storage.size'
  [ -z "$why" ] || give_up "$why"
  exit 1
fi
say "mysqld ended"
exit 0
