# Names and places of this member, for all scripts here. Needs nothing but bash.
# shellcheck shell=bash
CONFIG=${CONFIG:-/etc/mysql-operator}        # my.cnf, init.cnf, storage (the ConfigMap)
SCRIPTS=${BASH_SOURCE%/*}                    # the pod's own copy (start.sh)
CREDENTIALS=${CREDENTIALS:-/etc/mysql-credentials}
TLS=${TLS:-/etc/mysql-tls}                   # tls.crt, tls.key, ca.crt: what this member shows to its clients
VOLUME=${VOLUME:-/var/lib/mysql}
DATA=$VOLUME/data
RUN=${RUN:-/var/run/mysqld}
SOCKET=$RUN/mysqld.sock
STATE=$RUN/state                             # "SECONDS STATE ROLE UNREACHABLE TOTAL", written by the agent
CGROUP=${CGROUP:-/sys/fs/cgroup}             # the container's own
MYSQLD=${MYSQLD:-mysqld}
MYSQL=${MYSQL:-mysql}
ORDINAL=${POD_NAME##*-}
HOST=${HOST_NAME:-$POD_NAME.$NODES_SERVICE.$POD_NAMESPACE.svc}
PORT=${SQL_PORT:-3306}
admin_port_of() { echo $(($1 == 3306 ? 33062 : $1 + 1)); } # as in src/api/names.ts
XCOM_PORT=${XCOM_PORT:-33061}
TERMINATION_LOG=${TERMINATION_LOG:-/dev/termination-log} # the kubelet makes this file and tells its content as the reason of the container's end
IS_STANDALONE="@@global.group_replication_group_seeds <=> 'standalone'" # SQL: it serves without a group (src/mysql/group/standalone.ts)
follower_group() { # the group's name if this Mysql was created with spec.follow, otherwise nothing (src/mysql/group/follower.ts)
  [[ ! $(<"$CONFIG/my.cnf") =~ group_name\ =\ ([0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f-]{21}) ]] || echo "${BASH_REMATCH[1]}"
}
lines() { printf '%s\n' "$@"; }
pause() { read -r -t "$1" _ <> <(:) || :; } # a sleep without a program
say() { TZ=UTC0 printf '%(%Y-%m-%dT%H:%M:%SZ)T %s\n' -1 "$*" >&2; }
give_up() { # for good: only a change from outside helps. The status of the Mysql tells the reason
  say "$*"
  [ ! -w "$TERMINATION_LOG" ] || printf '%s' "$*" >"$TERMINATION_LOG"
  exit 1
}
quoted() { # quoted TEXT: as a literal for SQL, and for an option file of mysql
  local text=${1//\\/\\\\}; text=${text//\'/\\\'}
  printf "'%s'" "${text//$'\n'/\\n}"
}
operating_system_user() { # the name of this uid; nothing when it has none
  local name uid
  while IFS=: read -r name _ uid _; do [ "$uid" != "$EUID" ] || { printf '%s' "$name"; return; }; done </etc/passwd
}
# The server knows the local account by the operating system's user who connects (auth_socket): there is no password that could leak.
# Without LANG, as in the official image, the client would speak latin1 and turn other names into question marks.
CLIENT_COMMAND=("$MYSQL" --no-defaults --default-character-set=utf8mb4 --batch --skip-column-names --socket="$SOCKET" --user=mysql)
sql() { "${CLIENT_COMMAND[@]}" "$@"; }
