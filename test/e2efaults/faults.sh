#!/usr/bin/env bash
# make e2e WHAT=faults: starts a temporary cluster, runs the controller outside it, and injects faults between the two.
#   KEEP=1          keep the cluster for the next call
#   SCENARIO=NAME   only the scenarios whose names match
#   LIST=1          print the scenarios without running them
#   AT_ONCE=12      how many independent scenarios run in parallel
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never use the developer's cluster
export NAME=faults PORT=${PORT:-7543} AUDIT=0
program=$PWD/.build/bin/millrace tests=$PWD/.build/bin/e2efaults.test

[ -z "${PLAN:-}" ] || die "make e2e WHAT=faults does not support PLAN; replay the plan in the simulation with: PLAN='$PLAN' make sim"

# build_jumping builds a controller whose clock the tests can shift without changing the machine's clock.
# It patches the time package, so the first build recompiles everything and takes a few minutes.
build_jumping() {
  local dir=$PWD/.build/clock from=$PWD/test/e2efaults/testdata/clock std
  std=$(go env GOROOT)/src/time
  mkdir -p "$dir"
  sed 's/^\tsec, nsec, mono := runtimeNow()$/&\n\tsec += Jump.Load()/' "$std/time.go" >"$dir/time.go"
  [ "$(grep -c Jump.Load "$dir/time.go")" = 1 ] || die "cannot patch time.Now in this Go version; update the sed pattern in build_jumping"
  cat >"$dir/overlay.json" <<J
{"Replace": {"$std/time.go": "$dir/time.go", "$std/jump.go": "$from/time.go", "$PWD/jump.go": "$from/main.go"}}
J
  go build -trimpath -overlay "$dir/overlay.json" -o "$program-jumping" .
}

started=no
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  if [ "$started" = yes ] && [ "${KEEP:-}" != 1 ]; then devcluster/down.sh >&2; fi
  [ -z "${last:-}" ] || echo "$last" # repeat the summary as the last line
  exit $status
}

cluster() {
  [ "${KEEP:-}" = 1 ] || devcluster/down.sh # remove any cluster that an earlier run left
  started=yes
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  kubectl apply -k crds | sed 's/^/       /'
  make_image
  image=$(devcluster/load-image.sh .build/image)
}

title "Building the controller and the tests"
go test -c -tags e2e -o "$tests" ./test/e2efaults
if [ "${LIST:-}" = 1 ]; then
  "$tests" -list
  exit
fi
selected=$("$tests" -list | cut -d' ' -f1 | grep -E -- "${SCENARIO:-.}") ||
  die "no scenario matches '${SCENARIO:-}'; LIST=1 lists them, and make sim injects the other faults in test/simulation/README.md"
[ "$(id -u)" = 0 ] || die "starting a cluster needs root"
make build
[[ $selected != *clock-jumps* ]] || build_jumping
trap clean_up EXIT
title "Starting the cluster"
cluster
title "Scenarios"
log=.build/e2e-faults.log
status=0
(cd test/e2efaults && FAULTS_KUBECONFIG=$KUBECONFIG PROGRAM=$program IMAGE=$image \
  "$tests" -test.timeout 0 -test.parallel "${AT_ONCE:-12}" -test.run "TestFaults/(${SCENARIO:-.})") | tee "$log" || status=$?
last=$(tail -n 1 "$log")
exit $status
