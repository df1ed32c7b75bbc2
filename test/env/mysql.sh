#!/usr/bin/env bash
# Fetches real MySQL servers from conda-forge into FOLDER/8.0, FOLDER/8.4 and FOLDER/9. Needs no root and starts nothing.
# Usage: test/env/mysql.sh [SERIES...]      FOLDER is $TEST_TOOLS, or .cache/env
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
[ $# -gt 0 ] || set -- 8.0 8.4 9
for series; do
  case $series in
    8.0) version=8.0.33 ;;
    8.4) version=8.4.2 ;;
    9) version=9.6.0 ;;
    *) echo "the series are 8.0, 8.4 and 9, not $series" >&2; exit 2 ;;
  esac
  fetch "$series" "mysql-server=$version" "mysql-client=$version"
  echo "MYSQLD_DIR=$TEST_TOOLS/$series/bin"
done
