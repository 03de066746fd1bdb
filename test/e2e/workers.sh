#!/usr/bin/env bash
# make e2e WHAT=lost-nodes, make e2e WHAT=soak: starts a cluster with three kubelets and two replicas of Millrace,
# and runs test/e2e with the given go test flags. KEEP=1 keeps the cluster for the next call.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG
export NAME=${NAME:-workers} PORT=${PORT:-7943} NODES=3 AUDIT=0
[ "$(id -u)" = 0 ] || die "starting a cluster needs root"

make_image
if [ "${KEEP:-}" != 1 ]; then
  devcluster/down.sh
  trap devcluster/down.sh EXIT
fi
devcluster/up.sh
eval "$(devcluster/env.sh)"
export REGISTRY_CA=$PWD/.build/registry-ca.pem
trust_test_registry
OVERLAY=ha install_millrace "$(devcluster/load-image.sh .build/image)"
unpack_registry
NODE_FAULT=$PWD/devcluster/fault.sh go test -count=1 -timeout 1h -tags e2e -v ./test/e2e "$@"
