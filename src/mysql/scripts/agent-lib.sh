# shellcheck shell=bash
# What the jobs of the member agent share: one connection, work in the background, backoff, and reading and posting without a process.
REPEAT=${REPEAT:-10} # seconds until something is tried again
REPEAT_MOST=300      # the pause doubles up to this. Trouble that waits for a person must not keep the function awake
double() { printf -v "$1" %d $((${!1} * 2 < REPEAT_MOST ? ${!1} * 2 : REPEAT_MOST)); } # double VARIABLE

exec 7<> <(:)
pause() { read -r -t "$1" -u 7 _ || :; } # nothing ever arrives: a sleep without a process

reap() { # reap VARIABLE: fails while the process in it runs. Otherwise empties it and sets `code`: the exit status, or '' when there was none
  code=''
  [ -n "${!1}" ] || return 0
  ! kill -0 "${!1}" 2>/dev/null || return
  wait "${!1}"; code=$?
  read -r "$1" </dev/null || :
}

# A new client each second would cost more than mysqld at rest
connected='' client_pid=''
disconnect() { [ -z "$client_pid" ] || kill "$client_pid" 2>/dev/null; connected=''; client_pid=''; }
connect() {
  [ -S "$SOCKET" ] || return 1
  # `exec` replaces the subshell, because its pid is the only one we know: killing it must end the client, also when the server hangs
  coproc CLIENT { exec "${CLIENT_COMMAND[@]}" --unbuffered 2>/dev/null; }
  # shellcheck disable=SC2153
  client_pid=$CLIENT_PID; exec 8<&"${CLIENT[0]}" 9>&"${CLIENT[1]}"
  connected=yes unpublished=yes
}
ask() { # ask QUERY: sets `row` to the first row of the answer, with spaces between the columns
  [ -n "$connected" ] || connect || return
  if { echo "$1" >&9; } 2>/dev/null && read -r -t 2 row <&8; then row=${row//$'\t'/ }; else disconnect; return 1; fi
}

# The operator reads these in performance_schema (src/mysql/agent.ts), as variables of this session: that works on a read-only server and a full volume
QUOTE=\'
declare -A published=()
unpublished='' published_news=0
publish() { # publish NAME VALUE [news]: with `news`, a change wakes the operator
  [ "${published[$1]-}" != "$2" ] || return 0
  published[$1]=$2 unpublished=yes
  [ -z "${3:-}" ] || published_news=$((published_news + 1))
}
flush_published() {
  local name value statement='SET @agent = 1'
  [ -n "$connected" ] && [ -n "$unpublished" ] || return
  for name in "${!published[@]}"; do
    value=${published[$name]//[\\$'\n']/ } # without backslashes, a literal means the same in every sql_mode
    statement+=", @agent_$name = '${value//$QUOTE/$QUOTE$QUOTE}'"
  done
  ask "$statement; SELECT 1;" && unpublished=''
}

read_secret() { # read_secret FILE…: sets `secret` to their names and values. It runs for ever, so it starts no process
  local file value; secret=''
  for file; do
    [ -f "$file" ] || continue
    value=''; IFS= read -r -d '' value <"$file"
    secret+="$file=$value;"
  done
}

post() { # post FILE SECONDS: a CloudEvent in binary mode over bash's own TCP, to the address in that file of the ConfigMap; sets `status`
  local url authority host port path id
  url=$(<"$CONFIG/$1"); url=${url#http://}
  authority=${url%%/*}; path=${url#"$authority"}; path=${path:-/}
  case $authority in
    \[*\]:*) host=${authority%:*} port=${authority##*:} ;;
    \[*) host=$authority port=80 ;;
    *:*) host=${authority%:*} port=${authority##*:} ;;
    *) host=$authority port=80 ;;
  esac
  id=$POD_NAMESPACE-$POD_NAME-$(printf '%(%s)T' -1)-$RANDOM
  host=${host#\[}; host=${host%\]}
  exec 3<>"/dev/tcp/$host/$port" || return
  printf '%s\r\n' "POST $path HTTP/1.1" "Host: $authority" 'Connection: close' 'Content-Length: 0' 'ce-specversion: 1.0' \
    'ce-type: com.example.mysql.nudge' "ce-source: /mysql/$POD_NAMESPACE/$CLUSTER/$POD_NAME" "ce-id: $id" \
    "ce-subject: $POD_NAMESPACE/$CLUSTER" '' >&3
  read -r -t "$2" _ status _ <&3 && [[ $status = 2* ]]
}
