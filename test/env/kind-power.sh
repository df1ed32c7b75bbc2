#!/usr/bin/env bash
# CLUSTER_POWER for kind. Usage: kind-power.sh off|on|cut|heal NODE
set -euo pipefail
node=$2
drop() { docker exec "$node" sh -c "iptables -t raw $1 PREROUTING -i eth0 -j DROP && iptables -t mangle $1 POSTROUTING -o eth0 -j DROP"; }
case $1 in
  off) drop -I; docker kill "$node" ;; # the cable first, so that no connection is closed in good order
  on) docker start "$node" ;;
  cut) drop -I ;;
  heal) drop -D ;;
  *) echo 'off, on, cut or heal' >&2; exit 2 ;;
esac
