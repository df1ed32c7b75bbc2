#!/usr/bin/env bash
# The init container for a pod whose uid may be unknown to the image. It writes /etc/passwd for the other
# containers, because auth_socket accepts only a uid that has a user name.
set -euo pipefail
. "${BASH_SOURCE%/*}/env.sh"
advice='set fsGroup in spec.podTemplate.securityContext'
[ -r "$CREDENTIALS/operator-password" ] || give_up "uid $EUID cannot read the passwords: $advice"
for folder in "$VOLUME" "$DATA"; do
  [ ! -e "$folder" ] || [ -w "$folder" ] || give_up "uid $EUID cannot write to $folder: $advice, or run as the owner of these files"
done
entries=$(cat /etc/passwd 2>/dev/null) || :
[ -n "$(operating_system_user)" ] || entries+=$'\n'"uid$EUID:x:$EUID:${GROUPS[0]}::/tmp:/sbin/nologin"
lines "$entries" >"$RUN/passwd"
