#!/usr/bin/env bash
# make test: runs the unit tests, installs Millrace on a temporary cluster and runs pipelines on it.
# The parts run one after another, cheapest first. Every program is built before the cluster starts.
#   KEEP=1                            leave the cluster running
#   BINARIES                          see devcluster/up.sh; the default is auto, or compiled with EXTRA=1
#   ACCEPTANCE_DIR, ACCEPTANCE_LIST   more YAML to run, as for make acceptance
#   PARITY_DIR                        directories with an expected.json, as for make parity
#   EXTRA=1                           the whole gate; .ci/run sets it
#
# With an argument, it runs one suite on the temporary cluster:
#   gate.sh e2e        the core end-to-end tests, or those that match ONLY
#   gate.sh outcomes   all recorded inputs on real pods, or those that match ONLY
#   gate.sh steps      the same inputs, and records their steps for the replay
#   gate.sh runtime    the recorded inputs and the end-to-end tests on the container runtime RUNTIME; see devcluster/README.md
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
logs=.build/gate
. test/e2e/parts.sh
unset KUBECONFIG # never use the developer's cluster
port=${PORT:-16443} extra=${EXTRA:-}
unset NAME PORT EXTRA
mkdir -p .build
exec 9>.build/gate.lock
flock -n 9 || die "make test is already running in this checkout; wait for it to finish"

# Check the requirements now, not after minutes of unit tests.
[ "$(id -u)" = 0 ] || die "starting a cluster needs root; without root, run make check, make lint or make unit"
command -v go >/dev/null || die "go is not on the PATH"

# The compiler, the linker, kubectl and the cluster are Go programs, and collecting less garbage saves them CPU time.
export GOGC=${GOGC:-300} GOMEMLIMIT=${GOMEMLIMIT:-2GiB}
export PROGRAMS=$PWD/.build/programs

started=no
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  if [ "$started" = yes ] && [ "${KEEP:-}" != 1 ]; then devcluster/down.sh; fi
  report_parts $status
  exit $status
}
clear_parts
trap clean_up EXIT

# in_parallel TARGET... keeps both cores of a small machine busy, although many of the targets use only one.
in_parallel() { make --keep-going --jobs=2 --output-sync=recurse "$@"; }

# The SSH server is only unpacked, because installing it would start a system service.
unpack_sshd() {
  mkdir -p .build/openssh /run/sshd # as root, sshd needs this directory and this user
  id sshd >/dev/null 2>&1 || useradd --system --home-dir /run/sshd --shell /usr/sbin/nologin sshd
  [ -x "$SSHD" ] || (
    cd .build/openssh
    apt-get download -qq openssh-server || { apt-get update -qq && apt-get download -qq openssh-server; }
    dpkg-deb -x ./*.deb .
  )
}

# unit_packages installs what the git resolver's tests and the race detector need.
unit_packages() {
  devcluster/install.sh openssh-client libwrap0 git ca-certificates ${extra:+gcc libc6-dev}
  unpack_sshd
}

# image_builders installs the Buildah and ko of docs/guides/build-image.md from conda-forge. Without them, that guide's tests skip.
image_builders() {
  local client specs=(buildah=1.43 libsqlite ko=0.18.1) # Buildah's package lacks its dependency on SQLite
  client=$(type -P micromamba || type -P mamba || type -P conda) || return 0
  [ "$(cat .build/builders/specs 2>/dev/null)" != "${specs[*]}" ] || return 0
  rm -rf .build/builders
  "$client" create --quiet --yes --prefix "$PWD/.build/builders" --override-channels --channel conda-forge "${specs[@]}"
  echo "${specs[*]}" >.build/builders/specs
}

# cluster_programs builds or installs everything that the cluster and its tests run.
cluster_programs() {
  make_image
  build_test_programs
  if [ -n "$all_e2e" ]; then
    devcluster/install.sh openssh-client git ca-certificates
    image_builders
    unpack_registry
  fi
  [ "$BINARIES" != compiled ] || make -C devcluster build
}

cluster() {
  KEEP='' devcluster/down.sh # remove any cluster that an earlier run left
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  trust_test_registry
  # The cluster's image server replaces every registry.
  install_millrace "$(devcluster/load-image.sh .build/image)" REGISTRY_MIRROR=http://10.99.0.1:5000 RESOLVER_ALLOWED_HOSTS=10.99.0.1 RESOLVERS=external
}

# cluster_with_millrace BINARIES starts the cluster, installs the image and selects the cluster. BINARIES in the environment overrides the argument.
cluster_with_millrace() {
  export BINARIES=${BINARIES:-$1}
  required_part "programs" cluster_programs
  [ -z "$all_e2e" ] || unpack_registry
  export NAME=test PORT=$port AUDIT=1
  started=yes
  required_part "cluster" cluster
  eval "$(devcluster/env.sh)"
  [ "${KEEP:-}" = 1 ] || export KEEP_NAMESPACES=1 # deleting them takes CPU time, and the cluster is removed anyway
}

# The tests mostly wait for pods, so more of them run at once than the machine has cores.
e2e() { play e2e -test.parallel 8 "$@"; }
parity() { play parity -test.parallel 20 "$@"; }

# core_e2e runs the tests of pipelines and their main features. It leaves the slow kill -9 and outage tests to .ci/run.
core_e2e() {
  local tests
  tests=$(sed -n 's/^func \(Test[^(]*\).*/\1/p' test/e2e/{getting_started,pipeline,controls,prestart,rerun,resolver,webhook}_test.go | paste -sd'|')
  e2e -test.run "^($tests)\$" -test.skip 'Kill9|WebhookOutage'
}

admission_cases() { parity -test.run AdmissionGivesEachCase; }

# outcomes FLAG... runs this repository's recorded inputs, and those of PARITY_DIR.
outcomes() { parity -test.run RecordedOutcomes -all -dirs "${PARITY_DIR:-}" "$@"; }

samples() { parity -test.run FilesEndAsTheyExpect -file-dir "$ACCEPTANCE_DIR" -file-list "${ACCEPTANCE_LIST:-}"; }

quick_gate() {
  required_part "packages" unit_packages
  part "unit tests" make unit WHAT=quick
  cluster_with_millrace auto
  part "admission cases" admission_cases
  part "examples" parity -test.run FilesEndAsTheyExpect -file-dir examples
  part "bad input" outcomes -only '^test/e2e/testdata/'
  [ -z "${ACCEPTANCE_DIR:-}" ] || part "samples" samples
  part "core end-to-end tests" core_e2e
  [ -z "${PARITY_DIR:-}" ] || part "recorded outcomes" parity -test.run RecordedOutcomes -dirs "$PARITY_DIR"
  leave_out "what only .ci/run checks: make lint, the race detector, other modules, parity, and the slow unit and end-to-end tests"
}

# The unit tests include those of make lint WHAT=docs and WHAT=interfaces, and the replay of recorded inputs.
whole_gate() {
  part "lint" in_parallel lint-go rules lint-modules lint-workflows
  required_part "packages" unit_packages
  part "unit tests" make unit-main
  part "race detector, other modules" in_parallel unit-race unit-modules
  all_e2e=yes
  cluster_with_millrace compiled
  part "admission cases" admission_cases
  [ -z "${ACCEPTANCE_DIR:-}" ] || part "samples" samples
  part "outcomes on real pods" outcomes -skip-replayed
  part "end-to-end tests" e2e -test.short
  [ -n "${ACCEPTANCE_DIR:-}" ] || leave_out "Tekton's own examples, which are not in this repository"
  [ -n "${HELM:-}" ] || type -P helm >/dev/null || leave_out "the tests of the Helm chart, which need helm or micromamba"
  leave_out "the random cases that go test -short omits, and slow unit tests: $(sed -n 's/^SLOWEST := \(\$(SLOWEST)\)\?//p' Makefile | tr '|' ' ' | xargs)"
  leave_out "end-to-end tests that are slow or need other nodes or programs: $(skipped_in "end-to-end tests")"
  leave_out "the long suites of make test WHAT=long: $(LIST=1 SUITES=all ONLY= test/e2e/long.sh | cut -d' ' -f1 | xargs)"
}

record_steps() {
  required_part "real pods" parity -test.run RecordSteps -new-steps "$PWD/.build/steps.json" -all -dirs "${PARITY_DIR:-}" -only "${ONLY:-}"
  required_part "replay" env NEW_STEPS="$PWD/.build/steps.json" go test -count=1 -v -run '^TestReplayedInputs' .
}

export SSHD=$PWD/.build/openssh/usr/sbin/sshd REGISTRY_CA=$PWD/.build/registry-ca.pem
all_e2e=
case ${1:-} in
  e2e)
    [[ $(go test -tags e2e -list "${ONLY%%/*}()" ./test/e2e) == *Test* ]] || die "no test in test/e2e matches ONLY=$ONLY"
    all_e2e=$ONLY
    cluster_with_millrace auto
    if [ -n "$ONLY" ]; then part "end-to-end tests" e2e -test.run "$ONLY"; else part "core end-to-end tests" core_e2e; fi
    ;;
  outcomes)
    cluster_with_millrace compiled
    part "outcomes on real pods" outcomes -only "${ONLY:-}"
    ;;
  steps)
    cluster_with_millrace compiled
    record_steps
    ;;
  runtime)
    [ -n "${RUNTIME_BIN:-}" ] || die "set ${RUNTIME^^}_BIN to the directory with the runtime's programs; see devcluster/README.md"
    # On Docker, the kubelet cannot pass the WebSocket of kubectl exec on. The millrace command does not read this variable.
    [ "$RUNTIME" != docker ] || export KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false
    required_part "packages" unit_packages
    all_e2e=yes
    cluster_with_millrace compiled
    part "outcomes on real pods" outcomes
    part "end-to-end tests" e2e -test.short
    leave_out "end-to-end tests that are slow or need other nodes, programs or runtimes: $(skipped_in "end-to-end tests")"
    ;;
  *) if [ -n "$extra" ]; then whole_gate; else quick_gate; fi ;;
esac
[ -z "$(failed_parts)" ]
