#!/usr/bin/env bash
# make e2e WHAT=controllers: compares controllers on package informer and on controller-runtime, on a temporary cluster.
# It also runs the tests of package informer that take an API server, with SEEDS random patches from the seed FROM.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
unset KUBECONFIG # never use the developer's cluster
export NAME=controllers PORT=${PORT:-7445} AUDIT=0
trap 'KEEP="" devcluster/down.sh' EXIT
devcluster/up.sh
eval "$(devcluster/env.sh)"
crds=(-f informer/testdata/widget.yaml -f examples/foo/config/crd.yaml)
kubectl apply "${crds[@]}"
kubectl wait --for=condition=Established "${crds[@]}"
go -C bench test -count=1 -v ./controllers -cluster "$KUBECONFIG" | grep -v '^=== '
go test -count=1 -v ./informer -run '^TestServer' -cluster "$KUBECONFIG" -from "${FROM:-1}" -seeds "${SEEDS:-3000}" | grep -v '^=== '
