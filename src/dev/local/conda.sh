#!/usr/bin/env bash
# conda.sh FOLDER PACKAGE...: fetches them from conda-forge, unless they are there. With QUIET set, it shows no progress.
set -euo pipefail
folder=$1
shift
[ "$(cat "$folder/.fetched" 2>/dev/null)" != "$*" ] || exit 0
conda=$(command -v micromamba || command -v mamba || command -v conda) ||
  { echo 'this needs micromamba, mamba or conda on the PATH: install one, such as from https://conda-forge.org/download' >&2; exit 1; }
echo "fetching $* into $folder" >&2
"$conda" create ${QUIET:+--quiet} --yes --prefix "$folder" --override-channels --channel conda-forge "$@" >&2
echo "$*" >"$folder/.fetched"
