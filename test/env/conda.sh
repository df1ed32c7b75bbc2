# Fetches packages from conda-forge, for the scripts beside this one.
# shellcheck shell=bash
repository=$(cd "$(dirname "$0")/../.." && pwd)
TEST_TOOLS=${TEST_TOOLS:-$repository/.cache/env}

fetch() { # fetch NAME PACKAGE...: into $TEST_TOOLS/NAME, unless they are there
  QUIET=1 "$repository/src/dev/local/conda.sh" "$TEST_TOOLS/$1" "${@:2}"
}
