# Fetches packages from conda-forge, for the scripts beside this one.
# shellcheck shell=bash
TEST_TOOLS=${TEST_TOOLS:-$(cd "$(dirname "$0")/../.." && pwd)/.cache/env}

fetch() { # fetch NAME PACKAGE...: into $TEST_TOOLS/NAME, unless they are there
  local folder=$TEST_TOOLS/$1 conda
  shift
  [ "$(cat "$folder/.fetched" 2>/dev/null)" != "$*" ] || return 0
  conda=$(command -v micromamba || command -v mamba || command -v conda) ||
    { echo 'this needs micromamba, mamba or conda on the PATH: install one of them' >&2; exit 1; }
  echo "fetching $*" >&2
  "$conda" create --quiet --yes --prefix "$folder" --override-channels --channel conda-forge "$@" >&2
  echo "$*" >"$folder/.fetched"
}
