#!/usr/bin/env bash
# start.sh SCRIPT: how each container begins. An upgrade of the operator changes the ConfigMap under all pods at once, so a pod copies the scripts
# once, and runs its own from then on.
set -u
own=${RUN:-/var/run/mysqld}/scripts
MOST_FILES=1048576

copy_scripts() (
  # the kubelet swaps the link ..data, so the folder behind it has the files of one version
  cd -P "${0%/*}/..data" 2>/dev/null || cd "${0%/*}" || exit
  rm -rf "$own.new" && mkdir "$own.new" || exit
  for key in script.*.sh; do
    text=$(<"$key") && printf '%s\n' "$text" >"$own.new/${key#script.}" || exit
  done
  mv "$own.new" "$own"
)
if [ ! -d "$own" ] && ! copy_scripts; then
  echo "the scripts cannot be copied to $own" | tee "${TERMINATION_LOG:-/dev/termination-log}" >&2
  exit 1
fi

# MySQL 5.7 allocates memory for each file that it may open, and some container runtimes permit a billion (MySQL bug 96525)
files=$(ulimit -S -n)
if [ "$files" = unlimited ] || [ "$files" -gt "$MOST_FILES" ]; then ulimit -S -n "$MOST_FILES"; fi

exec bash "$own/$1"
