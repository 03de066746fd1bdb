#!/usr/bin/env bash
# make bench WHAT=scale: measures the controller against a temporary cluster with kwok nodes.
#   KEEP=1         keep the cluster for the next call
#   ONLY=PATTERN   only the parts whose names match: taskruns-few, floor, taskruns-many,
#                  pipelineruns, chain, lease, completed
#   ROUNDS=5       how often taskruns-few and floor (bare pods) alternate, and the short and the long chain
#   BASELINE=REV   also alternate with the controller of that commit, and compare CPU and peak memory
#   RUNS=200       the number of runs in each part, for a quick trial
#   SHARDS=1       only measure one, two and four shards with 200 namespaces (make bench WHAT=shards);
#                  FEATURE_GATES=ShardedListAndWatch=false turns off the API server's filtering by shard
#   WRITE=1        update test/scale/results.json and bench/README.md; needs at least 5 rounds
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never use the developer's cluster
export NAME=scale AUDIT=0
if [ -n "${SHARDS:-}" ]; then
  export NAME=shards PORT=${PORT:-7743} AUDIT=1 FEATURE_GATES=${FEATURE_GATES:-ShardedListAndWatch=true}
fi
export PORT=${PORT:-7643}

[ "$(id -u)" = 0 ] || die "starting a cluster needs root"

dir=.build/scale baseline=
mkdir -p $dir

# fresh_copy FILE NAME copies a controller into $dir. Both controllers run from such a copy, because the
# way in which a file was written can change how many of its pages count as resident by several MiB.
fresh_copy() { rm -f "$dir/$2" && cat "$1" >"$dir/$2" && chmod +x "$dir/$2"; }

build() {
  make build
  fresh_copy .build/bin/millrace millrace
  go build -o .build/bin/scale ./test/scale
  if [ -n "${BASELINE:-}" ]; then
    local checkout
    checkout=$dir/$(git rev-parse --verify "$BASELINE^{commit}")
    if ! [ -x "$checkout/.build/bin/millrace" ]; then
      mkdir -p "$checkout"
      git archive "$BASELINE" | tar -x -C "$checkout"
      make -C "$checkout" build VERSION="$BASELINE"
    fi
    fresh_copy "$checkout/.build/bin/millrace" baseline
    baseline=$dir/baseline
  fi
  make --silent .build/bin/kwok
}

started=no kwok=
stop_kwok() {
  if [ -n "$kwok" ]; then kill "$kwok" && wait "$kwok" || true; fi
  kwok=
}

clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  stop_kwok
  if [ "$started" = yes ] && [ "${KEEP:-}" != 1 ]; then devcluster/down.sh >&2; fi
  exit $status
}

# install_shipped applies the manifests unchanged. The benchmark then starts the
# controller in place of the Deployment, with a token of its ServiceAccount.
install_shipped() {
  kubectl apply -k manifests/overlays/single >/dev/null
  kubectl -n tekton-pipelines scale deployment millrace-controller --replicas=0 >/dev/null
  (umask 077 && cp "$admin" $dir/controller.kubeconfig)
  local config=(kubectl --kubeconfig "$dir/controller.kubeconfig" config)
  "${config[@]}" set-credentials controller --token="$(kubectl -n tekton-pipelines create token millrace-controller --duration=24h)" >/dev/null
  "${config[@]}" set-context --current --user=controller >/dev/null
}

# The sharding benchmark compares caches and runs no webhook, so it turns conversion off.
install_crds() {
  kubectl apply -k crds >/dev/null
  for crd in $(kubectl get -k crds -o name); do
    kubectl patch "$crd" --type=json -p '[{"op":"replace","path":"/spec/conversion","value":{"strategy":"None"}}]' >/dev/null
  done
  kubectl patch crd taskruns.tekton.dev --type=json -p '[
    {"op":"test","path":"/spec/versions/1/name","value":"v1beta1"},{"op":"replace","path":"/spec/versions/1/served","value":false}]' >/dev/null
  kubectl create namespace tekton-pipelines --dry-run=client -o yaml | kubectl apply -f - >/dev/null
}

# cluster starts the cluster and cordons its real node, so that every pod is scheduled on a kwok node.
cluster() {
  [ "${KEEP:-}" = 1 ] || KEEP='' devcluster/down.sh # remove any cluster that an earlier run left
  started=yes
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  state=$(dirname "$KUBECONFIG")
  admin=$state/in-node.kubeconfig
  (umask 077 && kubectl config view --flatten | sed "s/127.0.0.1:$PORT/127.0.0.1:6443/" >"$admin")
  in_node=(nsenter --net="/proc/$(cut -d' ' -f1 "$state/pid/node")/ns/net" env "KUBECONFIG=$admin")
  kubectl cordon localhost >/dev/null
  if [ -n "${SHARDS:-}" ]; then install_crds; else install_shipped; fi
  kubectl apply -f test/scale/nodes.yaml >/dev/null
  local nodes
  nodes=$(kubectl get node -l type=kwok -o jsonpath='{.items[*].metadata.name}')
  # kwok does not release its node Leases when it exits. After KEEP=1, the next kwok would wait
  # 40 seconds for them to expire, and the pending pods would distort the measurement.
  # shellcheck disable=SC2086 # split on spaces
  kubectl -n kube-node-lease delete lease $nodes --ignore-not-found >/dev/null
  "${in_node[@]}" .build/bin/kwok --kubeconfig "$admin" --config test/scale/kwok.yaml -v WARN >>.build/scale/kwok.log 2>&1 &
  kwok=$!
  for node in $nodes; do # with several missing names, kubectl fails instead of waiting
    kubectl -n kube-node-lease wait --for=create lease "$node" --timeout=60s >/dev/null
  done
  kubectl wait --for=condition=Ready node -l type=kwok --timeout=60s >/dev/null
}

scale() { "${in_node[@]}" .build/bin/scale -program $dir/millrace -kubeconfig "$admin" ${RUNS:+-runs "$RUNS"} ${ROUNDS:+-rounds "$ROUNDS"} "$@"; }

build
trap clean_up EXIT
cluster
scale ${SHARDS:+-shards} ${ONLY:+-only "$ONLY"} ${baseline:+-baseline "$baseline"} \
  ${WRITE:+-results test/scale/results.json -write-docs bench/README.md}
