#!/usr/bin/env bash
# Usage: conda.sh FOLDER PACKAGE...
# Installs the packages from conda-forge into FOLDER, unless it has them. Set QUIET to hide the progress.
set -euo pipefail
folder=$1
shift
[ "$(cat "$folder/.fetched" 2>/dev/null)" != "$*" ] || exit 0
conda=$(command -v micromamba || command -v mamba || command -v conda) ||
  { echo 'this needs micromamba, mamba or conda on the PATH: install one, such as from https://conda-forge.org/download' >&2; exit 1; }
echo "fetching $* into $folder" >&2
"$conda" create ${QUIET:+--quiet} --yes --prefix "$folder" --override-channels --channel conda-forge "$@" >&2
echo "$*" >"$folder/.fetched"
