#!/usr/bin/env bash
# Stands in for mysqld, beside the link mysqld.real. The first --initialize-insecure with given options and files is real; later ones copy its result.
set -euo pipefail
here=${0%/*}
real=$(readlink "$here/mysqld.real")
[[ " $* " = *' --initialize-insecure '* ]] || exec "$real" "$@"

for option; do [[ $option != --datadir=* ]] || data=${option#*=}; done
recipe=$(
  for option; do
    case $option in
      --datadir=* | --tmpdir=*) ;;
      --defaults-file=* | --init-file=*) cat "${option#*=}" ;;
      *) echo "${option//"$here"/}" ;; # Each test run has its own folder of links.
    esac
  done | cksum
)
template=$here/initialized/${recipe// /-}
# Test files that start together wait for the first one, instead of all initialising the same directory.
exec 9>"$template.lock"
[ -d "$template" ] || flock 9
# Four fifths of a new data directory are zeros, for which a sparse copy needs no memory.
[ ! -d "$template" ] || [ -e "$data" ] || exec cp -a --sparse=always "$template" "$data"

"$real" "$@"
cp -a --sparse=always "$data" "$template.$$"
# without this file, each copy gives itself a server_uuid
rm "$template.$$/auto.cnf"
# another process may have been quicker
mv -T "$template.$$" "$template" 2>/dev/null || rm -r "$template.$$"
