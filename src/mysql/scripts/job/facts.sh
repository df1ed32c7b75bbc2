#!/usr/bin/env bash
# Tells the next container of a restore which data this member can take: its server's version, and the variables that are fixed in the data.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/job.sh"
keep_off_data
{
  echo "VERSION=$MYSQLD_VERSION"
  fixed_variables | while read -r variable; do echo "VAR_$variable"; done
} >"$JOB/facts"
