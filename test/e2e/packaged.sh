#!/usr/bin/env bash
# make parity WHAT=packaged: runs make parity on a temporary cluster of packaged binaries,
# which are older than those of .ci/run. KEEP=1 leaves the cluster running.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
export NAME=packaged PORT=${PORT:-16444} BINARIES=packaged

KEEP='' devcluster/down.sh
[ "${KEEP:-}" = 1 ] || trap devcluster/down.sh EXIT
devcluster/up.sh
eval "$(devcluster/env.sh)"
kubectl version
# The cache of a kind that never changes must still reach the current resourceVersion, or watches fail.
version=$(kubectl create configmap newest -o jsonpath='{.metadata.resourceVersion}')
kubectl get --raw "/api/v1/limitranges?resourceVersionMatch=NotOlderThan&resourceVersion=$version" >/dev/null
make_image
install_millrace "$(devcluster/load-image.sh .build/image)" REGISTRY_MIRROR=http://10.99.0.1:5000
make parity ALL=1
