#!/usr/bin/env bash
# make e2e WHAT=nodes, make bench WHAT=queue: starts a cluster with Millrace and three kwok nodes,
# and runs test/e2e with the given go test flags. KEEP=1 keeps the cluster for the next call.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG
export NAME=${NAME:-nodes} PORT=${PORT:-7843} AUDIT=1
[ "$(id -u)" = 0 ] || die "starting a cluster needs root"

kwok=
clean_up() {
  trap '' INT TERM HUP
  if [ -n "$kwok" ]; then kill "$kwok" && wait "$kwok" || true; fi
  [ "${KEEP:-}" = 1 ] || devcluster/down.sh
}
trap clean_up EXIT

make --silent .build/bin/kwok
make_image
[ "${KEEP:-}" = 1 ] || devcluster/down.sh
devcluster/up.sh
eval "$(devcluster/env.sh)"
install_millrace "$(devcluster/load-image.sh .build/image)"

for node in kwok-{0,1,2}; do
  kubectl -n kube-node-lease delete lease "$node" --ignore-not-found # otherwise kwok waits for the Lease to expire
  kubectl apply -f - <<Y
apiVersion: v1
kind: Node
metadata: {name: $node, labels: {type: kwok, kubernetes.io/hostname: $node}}
spec: {taints: [{key: kwok, effect: NoSchedule}]}
Y
done

# Unlike in the scale benchmark, a pod runs until it gets the label "finish", and can be deleted.
{
  sed '/values: \[Running\]/a\    - {key: .metadata.labels.finish, operator: Exists}' test/scale/kwok.yaml
  cat <<Y
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: {name: pod-deleted}
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector: {matchExpressions: [{key: .metadata.deletionTimestamp, operator: Exists}]}
  next: {delete: true}
Y
} >.build/kwok-nodes.yaml
.build/bin/kwok --kubeconfig "$KUBECONFIG" --config .build/kwok-nodes.yaml -v WARN >.build/kwok-nodes.log 2>&1 &
kwok=$!
kubectl wait --for=condition=Ready node -l type=kwok --timeout=300s

KWOK=1 go test -count=1 -timeout 1h -tags e2e -v ./test/e2e "$@"
