#!/usr/bin/env bash
# Starts temporary MySQL servers and scripts at the request of the program in the neighbouring container
# (src/private-server), which makes all decisions. Each container holds one end of a pipe, and so notices when
# the other exits. A Job may run an older program with this script, so a request must never change its
# meaning.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
DESK=$RUN/serve
# How many seconds to wait for the program to start. Its image may have to be pulled first.
MOST_WAIT=600
mkdir -m 700 "$DESK"
mkfifo "$DESK/pipe.new"
exec 5<>"$DESK/pipe.new"
# Write failures to a file for the program, which writes the termination message for both containers.
TERMINATION_LOG=$DESK/failure
: >"$TERMINATION_LOG"
mv "$DESK/pipe.new" "$DESK/pipe"
. "$SCRIPTS/job.sh"
keep_off_data

read -r -t "$MOST_WAIT" -u 5 _ || give_up "the program of this Job has not started within $MOST_WAIT s"
# Close this script's write end, so that the pipe reaches EOF when the program exits.
exec 6<"$DESK/pipe" 5<&-

# Waits briefly for a request. If the program has ended, exits with 0, so that the program's exit code decides
# the Job's result.
listen() {
  local status=0
  read -r -t 0.2 -u 6 _ || status=$?
  [ "$status" != 1 ] || exit 0
}
# run_script SCRIPT [VARIABLE=VALUE...]: Runs a script, and prints its exit code and its termination message.
run_script() {
  local script status=0
  : >"$DESK/message"
  # shellcheck disable=SC2163
  (export TERMINATION_LOG=$DESK/message MYSQL_EMPTY_SCRATCH='' "${@:2}"; exec bash "$SCRIPTS/$1" >&2) 6<&- & script=$!
  while kill -0 "$script" 2>/dev/null; do listen; done
  wait "$script" || status=$?
  echo "$status $(<"$DESK/message")"
}
# serve REQUEST [ARGUMENT...]: Executes one request, and prints the response.
serve() {
  case $1 in
    version) echo "$MYSQLD_VERSION" ;;
    restored) if restored; then echo yes; fi ;;
    create) discard_copy; make_data "$COPY" >"$LOG" 2>&1 || broken ;;
    start)
      [ ! -d "$RECORDED" ] || export TZ=:$RECORDED/zone # An undo replays more of the log on this server.
      EXTRA_CONFIG=${EXTRA_CONFIG:-}$'\n'$2 start_private "$COPY" 6<&- ;;
    zones) load_zones ;;
    check) [ -z "$mysqld_pid" ] || sql -e 'DO 0' 2>/dev/null || broken ;;
    stop) stop_private; mysqld_pid='' ;;
    run) run_script "${@:2}" ;;
    *) give_up "serve.sh knows no request $1" ;;
  esac
}

while :; do
  listen
  # Check for the request file, because a `read` that times out can lose the line that announces it.
  if [ -e "$DESK/request" ]; then
    words=()
    while IFS= read -r -d '' word; do words+=("$word"); done <"$DESK/request"
    rm "$DESK/request" # The request may hold a password.
    rm -f "$MAY_IDLE"
    serve "${words[@]}" >"$DESK/answer.new"
    : >"$MAY_IDLE" # Between requests, only the program knows whether the server has work.
    mv "$DESK/answer.new" "$DESK/answer"
  fi
  [ -z "$mysqld_pid" ] || is_running || broken
done
