#!/usr/bin/env bash
# make test: runs the unit tests, installs Millrace on a temporary cluster and runs pipelines on it.
# "gate.sh e2e" (make e2e WHAT=fresh) runs only end-to-end tests: the core tests, or those that match ONLY.
#   KEEP=1                            leave the cluster running
#   BINARIES                          see devcluster/up.sh; the default is auto, or compiled with EXTRA=1
#   ACCEPTANCE_DIR, ACCEPTANCE_LIST   more YAML to run, as for make acceptance
#   ACCEPTANCE_CASES                  more admission cases, as for make acceptance WHAT=validation
#   PARITY_DIR                        directories with an expected.json, as for make parity
#   EXTRA=1                           all of make lint, make unit and make parity, and the other end-to-end tests; .ci/run sets it
#   BESIDE                            make targets to run during the end-to-end tests, which leave the CPU mostly idle
#   FULL=1                            EXTRA=1 and the slowest suites; make test WHAT=all sets it
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never use the developer's cluster
export NAME=test PORT=${PORT:-16443} AUDIT=1
mkdir -p .build
exec 9>.build/gate.lock
flock -n 9 || die "make test is already running in this checkout; wait for it to finish"

# Check the requirements now, not after minutes of unit tests.
[ "$(id -u)" = 0 ] || die "starting a cluster needs root; without root, run make check, make lint or make unit"
command -v go >/dev/null || die "go is not on the PATH"

report=() name=packages
# step NAME COMMAND... runs the command and records its duration for the final report.
step() {
  local from=$SECONDS
  name=$1
  shift
  title "$name"
  "$@" 9>&- # a process that outlives this script must not hold its lock
  report+=("$(printf '%-28s %4ds' "$name" $((SECONDS - from)))")
}

started=no
declare -A background=() # process group IDs by job name
clean_up() {
  local status=$? group
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  for group in "${background[@]}"; do kill -- "-$group" 2>/dev/null && wait "$group" || true; done
  if [ "$started" = yes ] && [ "${KEEP:-}" != 1 ]; then devcluster/down.sh; fi
  title "Durations"
  printf '%s\n' "${report[@]:-no step completed}"
  case $status in
    0) title "All steps passed." ;;
    129 | 130 | 143) title "Interrupted in step: $name" ;;
    *) title "${red}Failed (exit $status) in step: $name. See above.${plain}" ;;
  esac
  exit $status
}
trap clean_up EXIT

# cluster BINARIES starts the cluster. BINARIES in the environment overrides the argument.
cluster() {
  KEEP='' devcluster/down.sh # remove any cluster that an earlier run left
  started=yes
  BINARIES=${BINARIES:-$1} devcluster/up.sh
  eval "$(devcluster/env.sh)"
}

install() {
  make image PLATFORM="linux/$(go env GOARCH)"
  # The cluster's image server replaces every registry.
  install_millrace "$(devcluster/load-image.sh .build/image)" REGISTRY_MIRROR=http://10.99.0.1:5000 RESOLVER_ALLOWED_HOSTS=10.99.0.1 RESOLVERS=external
}

# alpha succeeds if admission accepts a nested pipeline, which is an alpha feature.
alpha() { kubectl create --dry-run=server -f test/e2e/testdata/pipeline-in-pipeline.yaml >/dev/null 2>&1; }

examples() {
  local tries=300
  kubectl -n tekton-pipelines patch configmap feature-flags -p '{"data":{"enable-api-fields":"alpha"}}'
  until alpha; do # wait for the controller to see the change
    [ $((tries -= 1)) -gt 0 ] || die "enable-api-fields=alpha has no effect"
    sleep 1
  done
  make acceptance DIR=test/e2e/testdata
  kubectl -n tekton-pipelines patch configmap feature-flags -p '{"data":null}'
  make acceptance DIR=examples
  [ -z "${ACCEPTANCE_DIR:-}" ] || make acceptance DIR="$ACCEPTANCE_DIR" LIST="${ACCEPTANCE_LIST:-}"
}

admission_cases() {
  make acceptance WHAT=validation
  [ -z "${ACCEPTANCE_CASES:-}" ] || make acceptance WHAT=validation CASES="$ACCEPTANCE_CASES"
}

# start_job NAME NICENESS ARGUMENT... runs make in its own process group, so that clean_up can stop it.
start_job() {
  say "running make ${*:3} in the background; its output is in .build/$1.log"
  set -m
  env -u NAME -u PORT -u KUBECONFIG nice -n "$2" make "${@:3}" >".build/$1.log" 2>&1 </dev/null 9>&- &
  background[$1]=$!
  set +m
}

await_job() {
  local status=0
  wait "${background[$1]}" || status=$?
  unset "background[$1]"
  cat ".build/$1.log"
  return $status
}

# The SSH server is only unpacked, because installing it would start a system service.
unpack_sshd() {
  export SSHD=$PWD/.build/openssh/usr/sbin/sshd
  mkdir -p .build/openssh /run/sshd # as root, sshd needs this directory and this user
  id sshd >/dev/null 2>&1 || useradd --system --home-dir /run/sshd --shell /usr/sbin/nologin sshd
  [ -x "$SSHD" ] || (
    cd .build/openssh
    apt-get download -qq openssh-server || { apt-get update -qq && apt-get download -qq openssh-server; }
    dpkg-deb -x ./*.deb .
  )
}

e2e() { go test -count=1 -timeout 1h "$@" -tags e2e -v ./test/e2e; }

# core_e2e runs the tests of pipelines and their main features. It leaves two to .ci/run: the kill -9 test is slow,
# and the outage test removes the webhook's endpoints, which does not stop Kubernetes 1.34 from calling the webhook.
core_e2e() {
  local tests
  tests=$(sed -n 's/^func \(Test[^(]*\).*/\1/p' test/e2e/{getting_started,pipeline,controls,prestart,rerun,resolver,webhook}_test.go | paste -sd'|')
  e2e -run "^($tests)\$" -skip 'Kill9|WebhookOutage'
}

if [ "${1:-}" = e2e ]; then
  [[ $(go test -tags e2e -list "${ONLY%%/*}()" ./test/e2e) == *Test* ]] || die "no test in test/e2e matches ONLY=$ONLY"
  step "cluster" cluster auto
  step "image and install" install
  if [ -n "$ONLY" ]; then step "$ONLY" e2e -run "$ONLY"; else step "core end-to-end tests" core_e2e; fi
  exit
fi

extra=${EXTRA:-}${FULL:-}
# The git resolver's tests need the first packages. The race detector, the live page's test and the image guide need the others.
devcluster/install.sh openssh-client libwrap0 git ca-certificates ${extra:+gcc libc6-dev chromium fonts-dejavu-core buildah}
unpack_sshd
if [ -n "$extra" ]; then
  step "unit tests" make unit
  step "live page in Chromium" go test -count=1 -tags e2e ./hack/pictures
  # The static checks do not depend on timing, so they run at the lowest priority while the cluster tests wait.
  start_job lint 19 lint
  step "cluster" cluster compiled
else
  step "unit tests" make unit WHAT=quick
  step "cluster" cluster auto
fi
# This test runs before Millrace is installed, because its webhooks would change the API server's responses.
[ -z "${FULL:-}" ] ||
  step "API conformance" go test -count=1 -timeout 1h -tags e2e -run '^TestRealAPIServerMatchesRecordedResponses$' -v ./test/simulation/conformance
step "image and install" install
step "examples and bad input" examples
[ -z "${PARITY_DIR:-}$extra" ] || step "recorded outcomes" make parity PARITY_DIR="${PARITY_DIR:-}" ALL="$extra"
step "admission cases" admission_cases
[ -z "${BESIDE:-}" ] || start_job beside 10 $BESIDE
if [ -n "${FULL:-}" ]; then
  step "end-to-end tests" e2e
elif [ -n "$extra" ]; then
  step "end-to-end tests" e2e -skip OverlaysAreApplied
else
  step "core end-to-end tests" core_e2e
  report+=("" "Left to .ci/run: golangci-lint, the race detector, other modules, API compatibility, parity, and the slow unit and end-to-end tests.")
fi
[ -z "${BESIDE:-}" ] || step "$BESIDE" await_job beside
[ -z "$extra" ] || step "lint" await_job lint
