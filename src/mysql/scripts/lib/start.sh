#!/usr/bin/env bash
# start.sh SCRIPT: The entry point of each container that runs a script. An operator upgrade changes the
# ConfigMap for all pods at once, so each pod copies the scripts once, and runs its own copy from then on.
set -u
own=${RUN:-/var/run/mysqld}/scripts
MOST_FILES=1048576

copy_scripts() (
  # The kubelet updates a ConfigMap by swapping the symlink ..data, so its target has files of one version.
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

# Cap the limit on open files. MySQL 5.7 allocates memory for each file that it may open, and some container
# runtimes permit a billion (MySQL bug 96525).
files=$(ulimit -S -n)
if [ "$files" = unlimited ] || [ "$files" -gt "$MOST_FILES" ]; then ulimit -S -n "$MOST_FILES"; fi

exec bash "$own/$1"
