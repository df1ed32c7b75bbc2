#!/usr/bin/env bash
# Tells the next container of a restore which data this member can take: its server's version, and the variables that are fixed in the data.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/job.sh"
keep_off_data
fixed=$(fixed_variables)
write_facts "$fixed"
