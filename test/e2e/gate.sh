#!/usr/bin/env bash
# make test: runs the unit tests, installs Millrace on a temporary cluster and runs pipelines on it.
# "gate.sh e2e" (make e2e WHAT=fresh) runs only end-to-end tests: the core tests, or those that match ONLY.
#   KEEP=1                            leave the cluster running
#   BINARIES                          see devcluster/up.sh; the default is auto, or compiled with EXTRA=1
#   ACCEPTANCE_DIR, ACCEPTANCE_LIST   more YAML to run, as for make acceptance
#   ACCEPTANCE_CASES                  more admission cases, as for make acceptance WHAT=validation
#   PARITY_DIR                        directories with an expected.json, as for make parity
#   EXTRA=1                           all of make lint, make unit and make parity, and the other end-to-end tests; .ci/run sets it
#   FULL=1                            EXTRA=1 and the slowest suites; make test WHAT=all sets it
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
. test/e2e/parts.sh
unset KUBECONFIG # never use the developer's cluster
export NAME=test PORT=${PORT:-16443} AUDIT=1
mkdir -p .build
exec 9>.build/gate.lock
flock -n 9 || die "make test is already running in this checkout; wait for it to finish"

# Check the requirements now, not after minutes of unit tests.
[ "$(id -u)" = 0 ] || die "starting a cluster needs root; without root, run make check, make lint or make unit"
command -v go >/dev/null || die "go is not on the PATH"

# The compiler, the linker, kubectl and the cluster are Go programs, and collecting less garbage saves them CPU time.
export GOGC=${GOGC:-300} GOMEMLIMIT=${GOMEMLIMIT:-2GiB}

started=no
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  stop_lanes
  if [ "$started" = yes ] && [ "${KEEP:-}" != 1 ]; then devcluster/down.sh; fi
  report_parts $status
  exit $status
}
clear_parts
trap clean_up EXIT

# cluster BINARIES starts the cluster. BINARIES in the environment overrides the argument.
cluster() {
  KEEP='' devcluster/down.sh # remove any cluster that an earlier run left
  BINARIES=${BINARIES:-$1} devcluster/up.sh
}

install() {
  # The cluster's image server replaces every registry.
  install_millrace "$(devcluster/load-image.sh .build/image)" REGISTRY_MIRROR=http://10.99.0.1:5000 RESOLVER_ALLOWED_HOSTS=10.99.0.1 RESOLVERS=external
}

# cluster_with_millrace BINARIES starts the cluster, selects it and installs the image.
cluster_with_millrace() {
  started=yes
  required_part "cluster" cluster "$1"
  eval "$(devcluster/env.sh)"
  # This test runs before Millrace is installed, because its webhooks would change the API server's responses.
  [ -z "${FULL:-}" ] ||
    part "API conformance" go test -count=1 -timeout 1h -tags e2e -run '^TestRealAPIServerMatchesRecordedResponses$' -v ./test/simulation/conformance
  required_part "install" install
}

# alpha succeeds if admission accepts a nested pipeline, which is an alpha feature.
alpha() { kubectl create --dry-run=server -f test/e2e/testdata/pipeline-in-pipeline.yaml >/dev/null 2>&1; }

alpha_examples() {
  local tries=300
  trap 'kubectl -n tekton-pipelines patch configmap feature-flags -p "{\"data\":null}"' EXIT
  kubectl -n tekton-pipelines patch configmap feature-flags -p '{"data":{"enable-api-fields":"alpha"}}'
  until alpha; do # wait for the controller to see the change
    [ $((tries -= 1)) -gt 0 ] || die "enable-api-fields=alpha has no effect"
    sleep 1
  done
  make acceptance DIR=test/e2e/testdata
}

examples() {
  [ -n "$extra" ] || make acceptance DIR=examples # otherwise their pages' tests and the recorded outcomes run them
  [ -z "${ACCEPTANCE_DIR:-}" ] || make acceptance DIR="$ACCEPTANCE_DIR" LIST="${ACCEPTANCE_LIST:-}"
}

admission_cases() {
  make acceptance WHAT=validation
  [ -z "${ACCEPTANCE_CASES:-}" ] || make acceptance WHAT=validation CASES="$ACCEPTANCE_CASES"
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

# The tests mostly wait for pods, so more of them run at once than the machine has cores.
e2e() { go test -count=1 -timeout 1h -parallel 6 "$@" -tags e2e -v ./test/e2e; }

# core_e2e runs the tests of pipelines and their main features. It leaves two to .ci/run: the kill -9 test is slow,
# and the outage test removes the webhook's endpoints, which does not stop Kubernetes 1.34 from calling the webhook.
core_e2e() {
  local tests
  tests=$(sed -n 's/^func \(Test[^(]*\).*/\1/p' test/e2e/{getting_started,pipeline,controls,prestart,rerun,resolver,webhook}_test.go | paste -sd'|')
  e2e -run "^($tests)\$" -skip 'Kill9|WebhookOutage'
}

# The gate has three lanes, so that the checks without a cluster use the CPU while the other two wait for pods.
without_cluster() {
  unset NAME PORT
  if [ -z "$extra" ]; then
    part "unit tests" make unit WHAT=quick
    return
  fi
  part "live page in Chromium" go test -count=1 -tags e2e ./hack/pictures
  part "unit tests" make unit-main
  part "race detector, other modules" make --keep-going --jobs=2 --output-sync=recurse unit-race unit-modules
}

# The recorded outcomes come last, because they keep the machine busy.
on_main_cluster() {
  [ "${KEEP:-}" = 1 ] || export KEEP_NAMESPACES=1 # deleting them takes CPU time, and the cluster is removed anyway
  part "alpha examples and bad input" alpha_examples
  part "examples" examples
  part "admission cases" admission_cases
  if [ -n "${FULL:-}" ]; then
    part "end-to-end tests" e2e
  elif [ -n "$extra" ]; then
    part "end-to-end tests" e2e -skip OverlaysAreApplied
  else
    part "core end-to-end tests" core_e2e
  fi
  [ -z "${PARITY_DIR:-}$extra" ] || part "recorded outcomes" make parity PARITY_DIR="${PARITY_DIR:-}" ALL="$extra"
}

# on_shared_cluster runs two suites on one cluster, because the first ends by uninstalling Millrace. They start few
# containers, so they always use runc, which is the most common runtime.
on_shared_cluster() (
  export NAME=beside PORT=16447 OCI_RUNTIME=runc
  trap devcluster/down.sh EXIT
  part "beside Tekton" env KEEP=1 make e2e-beside
  part "kwok nodes" env KEEP=1 make e2e-nodes
)

# The first three suites need other nodes or another installation than the main cluster has. The last two parts need no
# cluster. They are here so that the three lanes take about equally long.
on_other_clusters() {
  unset NAME PORT KUBECONFIG KEEP
  part "three kubelets" make e2e-lost-nodes SHORT="$([ -n "${FULL:-}" ] || echo 1)"
  on_shared_cluster
  part "RBAC and shard simulations" make --keep-going rbac sim-shards
  part "lint" make --keep-going lint
}

if [ "${1:-}" = e2e ]; then
  [[ $(go test -tags e2e -list "${ONLY%%/*}()" ./test/e2e) == *Test* ]] || die "no test in test/e2e matches ONLY=$ONLY"
  required_part "image" make_image
  cluster_with_millrace auto
  if [ -n "$ONLY" ]; then required_part "end-to-end tests" e2e -run "$ONLY"; else required_part "core end-to-end tests" core_e2e; fi
  exit
fi

extra=${EXTRA:-}${FULL:-}
# The git resolver's tests need the first packages. The race detector, the live page's test and the image guide need the others.
devcluster/install.sh openssh-client libwrap0 git ca-certificates ${extra:+gcc libc6-dev chromium fonts-dejavu-core buildah}
unpack_sshd
# The lanes start later, because with an empty build cache they would all compile the same packages.
required_part "image" make_image
export IMAGE_IS_BUILT=1
lane without_cluster
if [ -n "$extra" ]; then
  (unpack_registry) # two lanes use it; the subshell keeps DOCKER_REGISTRY from selecting the tests that need three kubelets
  cluster_with_millrace compiled
  lane on_other_clusters
else
  cluster_with_millrace auto
fi
lane on_main_cluster
await_lanes
[ -n "$extra" ] ||
  say "left to .ci/run: golangci-lint, the race detector, other modules, API compatibility, parity, and the slow unit and end-to-end tests"
