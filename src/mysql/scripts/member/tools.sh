#!/usr/bin/env bash
# Runs programs of this image for the member agent, which has a container of its own (src/agent/adapters/tools.ts). A request is a folder, and a
# line in the pipe says that there is a new one. Later agents use this script too: it must never change what a request means.
set -uo pipefail
shopt -s nullglob
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/memory.sh"
. "$SCRIPTS/options.sh"
. "$SCRIPTS/time-zones.sh"

run_tool() { # run_tool TOOL SECONDS [ARGUMENT…]
  case $1 in
    mysqld) timeout "$2" "$MYSQLD" "${@:3}" ;;
    mysql) timeout "$2" bash "$SCRIPTS/client.sh" "${CLIENT_COMMAND[@]}" "${@:3}" ;;
    accounts) bash "$SCRIPTS/accounts.sh" running ;;
    zones) zone_statements ;;
    respell) respell "$3" ;;
    memory-limit) memory_limit ;;
    kill) [ "$3" = "$(<"$RUN/mysqld.pid")" ] && kill -KILL "$3" ;;
    *) return 127 ;;
  esac
}
serve() { # serve FOLDER
  local word words=()
  while IFS= read -r -d '' word; do words+=("$word"); done <"$1/command"
  # the input may be large, or the text of a Secret: it goes with the tool, also when no agent is there to remove it
  # shellcheck disable=SC2094
  { rm -f "$1/input"; run_tool "${words[@]}"; } <"$1/input" >"$1/output" 2>"$1/errors"
  echo "$?" >"$1/exit-code"
}

[ -p "$RUN/tools" ] || mkfifo -m 600 "$RUN/tools" || exit 1
exec 3<>"$RUN/tools"
while read -r -u 3 _; do
  for request in "$RUN"/requests/*; do
    if [ ! -e "$request/started" ] && : >"$request/started"; then serve "$request" 3<&- & disown; fi
  done
done
