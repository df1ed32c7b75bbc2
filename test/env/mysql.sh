#!/usr/bin/env bash
# Fetches the MySQL servers of versions.json into FOLDER/SERIES/bin. Needs no root and starts nothing.
# Usage: test/env/mysql.sh [SERIES...]      FOLDER is $TEST_TOOLS, or .cache/env
# 9.7 comes from Debian, and needs apt. The series 9 is conda-forge's 9.6, for systems without it.
set -euo pipefail
here=$(dirname "$0")
# shellcheck source=test/env/conda.sh
. "$here/conda.sh"
[ $# -gt 0 ] || set -- 5.7 8.0 8.4 "$(if hash apt-get 2>/dev/null; then echo 9.7; else echo 9; fi)"
for series; do
  version=$(sed -n "s/.*\"$series\": \"\(.*\)\".*/\1/p" "$here/versions.json")
  case $series in
    5.7) "$here/mysql-57.sh" "$version" ;;
    8.0 | 8.4) fetch "$series" "mysql-server=$version" "mysql-client=$version" ;;
    9) fetch 9 mysql-server=9.6.0 mysql-client=9.6.0 ;;
    9.7) "$here/mysql-debian.sh" "$version" ;;
    *) echo "the series are 5.7, 8.0, 8.4, 9 and 9.7, not $series" >&2; exit 2 ;;
  esac
  echo "MYSQLD_DIR=$TEST_TOOLS/$series/bin"
done
