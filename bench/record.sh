#!/usr/bin/env bash
# Records the benchmarks' objects in objects/testdata.
#   record.sh [DIR...]    runs each YAML file twice on the cluster in KUBECONFIG, which must have Millrace installed,
#                         and records the TaskRuns and pods (default: record/runs, examples and test/e2e/testdata)
#   record.sh pipelines   records the PipelineRuns of record/pipelines; run make build first. They run on a
#                         model cluster, because the devcluster's image lacks the programs that they call.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

# play FILE... creates each file's objects in a namespace named after the file.
play() {
  local file ns
  for file in "$@"; do
    ns=ci-$(basename "$file" .yaml | tr '_.' '--')
    if kubectl get namespace "$ns" >/dev/null 2>&1; then ns+=-2; fi
    kubectl create namespace "$ns" >/dev/null
    # Some inputs are invalid on purpose, so a rejection is not an error.
    sed -E "s/^( *namespace: *)[\"']?default[\"']? *\$/\1$ns/" "$file" | kubectl create -n "$ns" -f - >/dev/null || true
    echo "$ns"
    while [ "$(pending)" -gt 5 ]; do sleep 0.5; done # do not overload a small node
  done
  for _ in $(seq 120); do
    [ "$(pending)" -gt 0 ] || return 0
    sleep 1
  done
  echo "some runs have not completed; recording their current state"
}

# pending prints the number of runs and pods that have not completed.
pending() {
  {
    kubectl get taskruns -A -o 'jsonpath={range .items[*]}run:{.status.completionTime}{"\n"}{end}'
    kubectl get pods -A -l tekton.dev/taskRun -o 'jsonpath={range .items[*]}{.status.phase}{"\n"}{end}'
  } | grep -cE '^(run:|Pending|Running)$' || true
}

if [ "${1:-}" = play ]; then
  play "${@:2}"
  exit
fi
[ $# -gt 0 ] || set -- record/runs ../examples ../test/e2e/testdata
mkdir -p objects/testdata
if [ "$1" = pipelines ]; then
  exec go run ./record -out objects/testdata -model ../.build/bin/millrace record/pipelines/*.yaml
fi
mapfile -t files < <(find "$@" -name '*.yaml' | sort)
# Each file runs twice, so that compression is trained on one set of runs and measured on another.
go run ./record -out objects/testdata "$PWD/record.sh" play "${files[@]}" "${files[@]}"
