#!/usr/bin/env bash
# `route.sh claim` points the role labels at this member (docs/adr/0027). `route.sh check` tries the same access and changes nothing.
# Ends with 10 when the Mysql is paused, 11 when a later try may succeed, and 1 after printing why the API server cannot be used.
set -uo pipefail
. "${BASH_SOURCE%/*}/env.sh"
PAUSED=10 RETRY=11
DOMAIN=mysql.example.com
PODS=api/v1/namespaces/$POD_NAMESPACE/pods
RESOURCE=apis/example.com/v1alpha1/namespaces/$POD_NAMESPACE/mysqls/$CLUSTER
REPLIES=$RUN/route-replies
# A primary that was frozen or cut off believes for seconds that it still is one. A read at BEFORE returns only after a round through the majority,
# so the view that follows is not older than the pods that were read before it
PROOF="SET SESSION group_replication_consistency = 'BEFORE'; SELECT COUNT(*) INTO @rows FROM mysql.component;"
VIEW="SELECT IF(MEMBER_ID = @@server_uuid, MEMBER_ROLE, SUBSTRING_INDEX(MEMBER_HOST, '.', 1))
  FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE';"
server=$KUBERNETES_SERVICE_HOST; [[ $server != *:* ]] || server=[$server]
read -r token <"$AGENT_TOKEN/token"

requests=''
request() { # request PATH [PATCH]: adds it to the next `send`. By curl's standard input, so that no command line shows the token
  local accept='application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json'
  [ "$1" != "$RESOURCE" ] || accept=application/json
  # the API server spreads its JSON over many lines for a user agent called curl
  printf -v requests '%s\n' "$requests${requests:+next}" "url = \"https://$server:$KUBERNETES_SERVICE_PORT/$1\"" globoff 'noproxy = "*"' \
    "cacert = \"$AGENT_TOKEN/ca.crt\"" 'connect-timeout = 2' 'max-time = 5' 'user-agent = mysql-agent' 'write-out = "\n=%{http_code}\n"' \
    "header = \"Authorization: Bearer $token\"" "header = \"Accept: $accept\""
  [ -z "${2:-}" ] || printf -v requests '%s\n' "${requests}request = PATCH" 'header = "Content-Type: application/merge-patch+json"' "data = $2"
}
send() { curl --disable --silent --show-error --fail-early --config - <<<"$requests" >"$REPLIES"; }
receive() { # sets `statuses` and `bodies`, in the order of the requests
  local line body=''
  requests='' statuses=() bodies=()
  while IFS= read -r line; do
    if [[ $line = =* ]]; then statuses+=("${line#=}") bodies+=("$body") body=''; else body+=$line; fi
  done <"$REPLIES"
}
expect_ok() { # expect_ok INDEX
  case ${statuses[$1]:-000} in
    200) return ;;
    000) echo 'cannot reach the API server: a NetworkPolicy may block it, or curl is older than 7.52' ;;
    *) echo "gets HTTP ${statuses[$1]} from the API server: see its log"; say "the API server answers: ${bodies[$1]:0:500}" ;;
  esac
  exit 1
}

# The annotation changes the resourceVersion of every pod, also where the labels stay: that fences an earlier primary's patches that are still on their way
printf -v fence '"annotations":{"%s/routed-by":"%s/%(%s)T/%s"}' "$DOMAIN" "$POD_NAME" -1 "$RANDOM"
relabel() { # relabel ORDINAL ROLE READS, the last two as JSON
  [[ ${bodies[$1 + 1]} =~ \"resourceVersion\":\"[^\"]+\" ]] || exit "$RETRY"
  request "$PODS/$CLUSTER-$1" "{\"metadata\":{${BASH_REMATCH[0]},$fence,\"labels\":{\"$DOMAIN/role\":$2,\"$DOMAIN/reads\":$3}}}"
  patches=$((patches + 1))
}

claim() { # fails when a pod has changed since it was read
  local ordinal view reads=null index patches=0
  request "$RESOURCE"
  for ordinal in {0..8}; do request "$PODS/$CLUSTER-$ordinal"; done
  # the client starts while curl is at work
  view=$({ send && echo "$PROOF $VIEW"; } | timeout 8 "${CLIENT_COMMAND[@]}")
  receive; expect_ok 0; expect_ok $((ORDINAL + 1))
  [[ ${bodies[0]} != *'"paused":true'* ]] || exit "$PAUSED"
  view=" ${view//$'\n'/ } "
  [[ $view = *' PRIMARY '* ]] || exit "$RETRY"
  [ "$view" != ' PRIMARY ' ] || reads='"true"'
  # itself first: kube-proxy may take up the next change only a second later
  relabel "$ORDINAL" '"primary"' "$reads"
  for ordinal in {0..8}; do
    index=$((ordinal + 1))
    case ${statuses[index]:-} in 403 | 404) continue ;; esac # the Role names only the members
    expect_ok "$index"
    [ "$ordinal" != "$ORDINAL" ] && [[ ${bodies[index]} = *"\"$DOMAIN/cluster\":\"$CLUSTER\""* ]] || continue
    # whether a pod without a role may serve is for the function to say
    if [[ $view = *" $CLUSTER-$ordinal "* && ${bodies[index]} = *"\"$DOMAIN/role\":"* ]]; then relabel "$ordinal" '"secondary"' '"true"'
    else relabel "$ordinal" null null; fi
  done
  send; receive
  for ((index = 0; index < patches; index++)); do
    case ${statuses[index]:-} in 404 | 409) return 1 ;; esac
    expect_ok "$index"
  done
}

if [ "$1" = check ]; then
  request "$RESOURCE"; request "$PODS/$POD_NAME?dryRun=All" "{\"metadata\":{$fence}}"
  send; receive; expect_ok 0; expect_ok 1
  exit 0
fi
for _ in 1 2 3; do
  if claim; then say 'this member is the primary, and has moved the role labels'; exit 0; fi
done
exit "$RETRY"
