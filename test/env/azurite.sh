#!/usr/bin/env bash
# Fetches Azurite, Microsoft's emulator of Azure Storage, into FOLDER/azurite. At 235 MB it is too large for a devDependency.
# Usage: test/env/azurite.sh      FOLDER is $TEST_TOOLS, or .cache/env
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
# it refuses an @azure/storage-blob with a newer service version than its own: upgrade the two together
package=azurite@3.38.0
folder=$TEST_TOOLS/azurite
[ "$(cat "$folder/.fetched" 2>/dev/null)" != "$package" ] || exit 0
npm install --prefix "$folder" --save-exact --ignore-scripts --no-audit --no-fund "$package" >&2
echo "$package" >"$folder/.fetched"
