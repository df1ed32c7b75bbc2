#!/usr/bin/env bash
# Fetches the oldest and the newest npm that the documented installs are tested with, each beside a Node 26. The oldest comes with its Node.
# Usage: test/env/npm.sh      They go to FOLDER/npm-oldest and FOLDER/npm-newest, where FOLDER is $TEST_TOOLS, or .cache/env
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
fetch npm-oldest nodejs=26.1.0
fetch npm-newest nodejs=26.10.0
newest=12.2.3
folder=$TEST_TOOLS/npm-newest
PATH=$folder/bin:$PATH
[ "$(npm --version)" = $newest ] || npm install --global --prefix "$folder" --ignore-scripts --no-audit --no-fund npm@$newest >&2
