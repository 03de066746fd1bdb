#!/usr/bin/env bash
# make e2e WHAT=controllers: compares controllers on package informer and on controller-runtime, on a temporary cluster.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
unset KUBECONFIG # never use the developer's cluster
export NAME=controllers PORT=${PORT:-7445} AUDIT=0
trap 'KEEP="" devcluster/down.sh' EXIT
devcluster/up.sh
eval "$(devcluster/env.sh)"
kubectl apply -f bench/controllers/widget.yaml
kubectl wait --for=condition=Established -f bench/controllers/widget.yaml
go -C bench test -count=1 -v ./controllers -cluster "$KUBECONFIG" | grep -v '^=== '
