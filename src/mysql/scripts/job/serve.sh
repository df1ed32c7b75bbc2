#!/usr/bin/env bash
# Starts private servers and scripts for the program in the container beside this one (src/private-server), and decides nothing. Each side holds
# one end of a pipe, and so notices the other's death. A Job may run an older program with this script: a request must keep its meaning.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
DESK=$RUN/serve
MOST_WAIT=600 # seconds until the program must have started: its image may have to be pulled
mkdir -m 700 "$DESK"
mkfifo "$DESK/pipe.new"
exec 5<>"$DESK/pipe.new"
TERMINATION_LOG=$DESK/failure # the program reports for both
: >"$TERMINATION_LOG"
mv "$DESK/pipe.new" "$DESK/pipe"
. "$SCRIPTS/job.sh"
keep_off_data

read -r -t "$MOST_WAIT" -u 5 _ || give_up "the program of this Job has not started within $MOST_WAIT s"
exec 6<"$DESK/pipe" 5<&- # from now on the program is the only writer

listen() { # waits a moment for a request, and exits when the program has ended: its exit code is the Job's
  local status=0
  read -r -t 0.2 -u 6 _ || status=$?
  [ "$status" != 1 ] || exit 0
}
run_script() { # run_script SCRIPT [VARIABLE=VALUE…]: prints its exit code and its termination message
  local script status=0
  : >"$DESK/message"
  # shellcheck disable=SC2163
  (export TERMINATION_LOG=$DESK/message MYSQL_EMPTY_SCRATCH='' "${@:2}"; exec bash "$SCRIPTS/$1" >&2) 6<&- & script=$!
  while kill -0 "$script" 2>/dev/null; do listen; done
  wait "$script" || status=$?
  echo "$status $(<"$DESK/message")"
}
serve() { # serve REQUEST [ARGUMENT…]
  case $1 in
    version) echo "$MYSQLD_VERSION" ;;
    restored) if restored; then echo yes; fi ;;
    create) rm -rf "$COPY"; make_data "$COPY" >"$LOG" 2>&1 || broken ;;
    start) EXTRA_CONFIG=${EXTRA_CONFIG:-}$'\n'$2 start_private "$COPY" 6<&- ;;
    zones) load_zones ;;
    check) [ -z "$mysqld_pid" ] || sql -e 'DO 0' 2>/dev/null || broken ;;
    stop) stop_private; mysqld_pid='' ;;
    run) run_script "${@:2}" ;;
    *) give_up "serve.sh knows no request $1" ;;
  esac
}

while :; do
  listen
  if [ -e "$DESK/request" ]; then # not by the line, which a read can lose at its timeout
    words=()
    while IFS= read -r -d '' word; do words+=("$word"); done <"$DESK/request"
    rm "$DESK/request" # it may hold a password
    serve "${words[@]}" >"$DESK/answer.new"
    mv "$DESK/answer.new" "$DESK/answer"
  fi
  [ -z "$mysqld_pid" ] || is_running || broken
done
