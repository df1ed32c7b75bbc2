#!/usr/bin/env bash
# Installs Chromium, sysbench, Percona Toolkit, skopeo, promtool and docker-registry with apt, unless they are on the PATH. That needs root.
# Run tools.sh first.
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
PATH=$PATH:$TEST_TOOLS/tools/bin
! hash chromium sysbench pt-online-schema-change skopeo promtool docker-registry 2>/dev/null || exit 0
if [ "$EUID" != 0 ] || ! hash apt-get 2>/dev/null; then
  echo 'put chromium, sysbench, pt-online-schema-change, skopeo, promtool and docker-registry on the PATH, or run this as root on Debian' >&2
  exit 1
fi
apt-get update -qq
hash chromium sysbench 2>/dev/null || apt-get install -qq --no-install-recommends chromium sysbench >/dev/null
hash pt-online-schema-change 2>/dev/null || apt-get install -qq --no-install-recommends percona-toolkit >/dev/null
# A test runs skopeo as the user nobody, who may be unable to read TEST_TOOLS
hash skopeo 2>/dev/null || apt-get install -qq --no-install-recommends skopeo >/dev/null
"$(dirname "$0")/registry.sh"
! hash promtool 2>/dev/null || exit 0
# Prometheus is only unpacked: installed, it would start a server
mkdir -p "$TEST_TOOLS/prometheus"
cd "$TEST_TOOLS/prometheus"
apt-get download -qq prometheus
dpkg-deb --extract prometheus_*.deb .
rm prometheus_*.deb
ln -sf ../../prometheus/usr/bin/promtool ../tools/bin/promtool
