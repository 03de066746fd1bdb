#!/usr/bin/env bash
# make demo WHAT=foo starts a local cluster and the Foo controller, then creates, changes
# and deletes a Foo. KEEP=1 leaves the cluster running.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never touch the user's cluster
export NAME=${NAME:-foo} PORT=${PORT:-26443}

controller=
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP
  [ "$status" = 0 ] || title "${red}Failed (exit $status): see above, and .build/foo.log${plain}"
  [ -z "$controller" ] || { kill "$controller" && wait "$controller" || :; } 2>/dev/null
  [ "${KEEP:-}" = 1 ] || devcluster/down.sh
  exit "$status"
}
trap clean_up EXIT

title "A Kubernetes cluster on this machine"
devcluster/up.sh
eval "$(devcluster/env.sh)"

title "Start the controller as a local process"
kubectl apply -f examples/foo/config/crd.yaml
kubectl wait --for=condition=Established crd/foos.examples.millrace.dev --timeout=30s >/dev/null
go build -o .build/bin/foo ./examples/foo
.build/bin/foo -address=127.0.0.1:0 >.build/foo.log 2>&1 &
controller=$!

title "Create a Foo"
kubectl apply -f examples/foo/config/foo.yaml
kubectl wait --for=condition=Ready foo/hello --timeout=120s
kubectl get foo,deployment,service -l '!component'
kubectl get foo hello -o jsonpath='{range .status.conditions[*]}{.type} is {.status}: {.reason} ({.message}){"\n"}{end}'

title "Scale its Deployment by hand; the controller reverts the change"
kubectl scale deployment hello --replicas=5
kubectl wait --for=jsonpath='{.spec.replicas}'=2 deployment/hello --timeout=30s

title "Delete the Foo; the controller deletes the Service and then the Deployment"
kubectl delete foo hello --timeout=60s
left=$(kubectl get deployment,service -o name | grep /hello || :)
[ -z "$left" ] || die "these objects were not deleted: $left"
say "everything is deleted"
