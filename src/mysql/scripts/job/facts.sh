#!/usr/bin/env bash
# Records this image's MySQL version, and the variables that are fixed when a data directory is initialised.
# The next container of a restore uses them to decide whether a backup is compatible.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/job.sh"
keep_off_data
fixed=$(fixed_variables)
write_facts "$fixed"
