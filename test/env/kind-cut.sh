#!/usr/bin/env bash
# CLUSTER_CUT and CLUSTER_HEAL for kind. Usage: kind-cut.sh cut|heal NAMESPACE/POD
set -euo pipefail
case $1 in
  cut) change=-I ;;
  heal) change=-D ;;
  *) echo 'cut or heal' >&2; exit 2 ;;
esac
place=$(kubectl get pod --namespace "${2%/*}" "${2#*/}" -o 'jsonpath={.spec.nodeName} {.status.podIP}')
# The node forwards what passes between pods. The kubelet's packets are its own, and go on
for side in --source --destination; do
  docker exec "${place% *}" iptables -t mangle "$change" FORWARD "$side" "${place#* }" -j DROP
done
