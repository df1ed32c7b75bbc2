#!/usr/bin/env bash
# Fetches the programs that the integration tests run into FOLDER/tools/bin. Needs Go for three of them. The programs that need apt come from system.sh.
# Usage: test/env/tools.sh      FOLDER is $TEST_TOOLS, or .cache/env
set -euo pipefail
# shellcheck source=test/env/conda.sh
. "$(dirname "$0")/conda.sh"
# The packages get a folder of their own, because conda refuses one in which system.sh has put its links.
fetch programs kubernetes-client=1.34.3 kubernetes-helm=3.19.0 actionlint=1.7.12 shellcheck=0.11.0
mkdir -p "$TEST_TOOLS/tools/bin"
ln -sf ../../programs/bin/{kubectl,helm,actionlint,shellcheck} "$TEST_TOOLS/tools/bin"
fetch helm-4 kubernetes-helm=4.2.0
fetch seaweedfs seaweedfs=4.18
ln -sf ../../seaweedfs/bin/weed "$TEST_TOOLS/tools/bin/weed"
"$(dirname "$0")/azurite.sh"
"$(dirname "$0")/npm.sh"
export GOBIN=$TEST_TOOLS/tools/bin
for package in github.com/versity/versitygw/cmd/versitygw@v1.8.0 github.com/prometheus/mysqld_exporter@v0.18.0; do
  program=$(basename "${package%@*}")
  PATH=$PATH:$GOBIN command -v "$program" >/dev/null || go install "$package"
done
# The watcher is compared with Knative's adapter on a real API server, and the chart is installed on one.
for program in etcd kube-apiserver kube-controller-manager; do
  PATH=$PATH:$GOBIN command -v $program >/dev/null && continue
  fetch control-plane etcd=3.4.16 kubernetes-server=1.34.3
  ln -sf ../../control-plane/bin/$program "$GOBIN"
done
if ! PATH=$PATH:$GOBIN command -v eventing-apiserversource >/dev/null; then
  go install knative.dev/eventing/cmd/apiserver_receive_adapter@v0.47.0
  mv "$GOBIN/apiserver_receive_adapter" "$GOBIN/eventing-apiserversource"
fi
echo "PATH=\$PATH:$GOBIN"
