#!/usr/bin/env bash
# mysql-debian.sh VERSION, for mysql.sh. Unpacks Debian unstable's server with all its libraries, and leaves the system's packages alone.
# It uses DEBIAN_MIRROR, else the system's Debian mirror, else SNAPSHOT. Unstable keeps one version only, but a snapshot stays as it is.
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
SNAPSHOT=https://snapshot.debian.org/archive/debian/20261031T000000Z/ # a day on which unstable had the version of versions.json
version=$1 folder=$TEST_TOOLS/${1%.*}/bin
libraries=$folder/root/usr/lib/$(uname -m)-linux-gnu

# Makes the server use glibc's allocator, as the official image does. Debian links it with tcmalloc, so that
# library's name is pointed at one that defines no malloc.
use_glibc_allocator() { ln -sf libm.so.6 "$libraries/libtcmalloc.so.4"; }

# Writes each missing launcher. The programs need a newer libc than the system has, so they start through their own loader.
write_launchers() {
  for program in "$folder"/root/usr/{sbin/mysqld,bin/mysql,bin/mysqlbinlog,bin/mysqldump,bin/mysql_tzinfo_to_sql}; do
    [ ! -e "$folder/${program##*/}" ] || continue
    printf '#!/bin/sh\nexec %q --library-path %q %q "$@"\n' "$libraries"/ld-linux-*.so.? "$libraries" "$program" |
      install /dev/stdin "$folder/${program##*/}"
  done
}

if [ "$(cat "$folder/.fetched" 2>/dev/null)" = "$version" ]; then
  write_launchers
  use_glibc_allocator
  exit 0
fi
fail() { echo "MySQL $version: $1. Set DEBIAN_MIRROR to a Debian archive whose unstable has it, such as $SNAPSHOT" >&2; exit 1; }

# shellcheck disable=SC2016 # apt's own placeholder
mirror=${DEBIAN_MIRROR:-$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | sed -n '\,/debian/$,p' | tail -n 1)} || :
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{lists,archives}/partial
echo "deb [check-valid-until=no signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:-$SNAPSHOT} unstable main" >"$work/unstable.list"
# with an empty status, apt takes nothing for installed and downloads every dependency
apt=(apt-get -qq -o Dir::State::status=/dev/null -o Dir::State="$work" -o Dir::Cache="$work" -o Debug::NoLocking=true
  -o Dir::Etc::SourceList="$work/unstable.list" -o Dir::Etc::SourceParts=/dev/null -o APT::Sandbox::User="$(id -un)")
echo "fetching mysql-server-core=$version" >&2
"${apt[@]}" update >&2
"${apt[@]}" install --download-only --no-install-recommends mysql-{server,client}-core="$version-*" >&2 || fail 'it cannot be downloaded'

rm -rf "$folder"
mkdir -p "$folder"
for package in "$work"/archives/*.deb; do dpkg-deb --extract "$package" "$folder/root"; done
write_launchers
use_glibc_allocator
echo "$version" >"$folder/.fetched"
