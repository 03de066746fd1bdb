#!/usr/bin/env bash
# make e2e WHAT=install|release|helm|kill|beside|migration: tests the documented procedures on a temporary cluster. KEEP=1 keeps the cluster.
#   operate.sh install   FROM='COMMIT…'   the versions to upgrade from, oldest first
#   operate.sh release                    only the part of install that uses dist/
#   operate.sh helm      HELM=PROGRAM     the Helm page; see hack/helm.sh for the default
#   operate.sh beside                     the trial and controller-only overlays, with a stand-in for Tekton
#   operate.sh migration NAME=CLUSTER TEKTON=RELEASE.yaml FROM=SEED ROUNDS=4   random steps, on a running devcluster with that Tekton
#   operate.sh tekton-cpu NAME=CLUSTER    Tekton's CPU time in step 1, on the same cluster
#   operate.sh kill      MINUTES=10 EVERY=20s RUNS=50
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never use the developer's cluster
keep=${KEEP:-}
unset KEEP # the test runs make demo, which also reads KEEP
export NAME=${NAME:-operate} PORT=${PORT:-7643} AUDIT=1
work=$PWD/.build/operate tests=$PWD/.build/operate/operate.test
[ "$(id -u)" = 0 ] || die "starting a cluster needs root"

started=no
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # a second Ctrl-C must not interrupt the cleanup
  if [ "$started" = yes ] && [ "$keep" != 1 ]; then devcluster/down.sh; fi
  exit $status
}
trap clean_up EXIT

cluster() {
  title "Starting the cluster"
  devcluster/down.sh # remove any cluster that an earlier run left
  started=yes
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  export DISK=$PWD/devcluster/.state/$NAME/tmp
}

# play TEST runs one test in the package's directory, as go test does.
play() {
  grep -q "^func $1(" test/operate/*_test.go || die "test/operate has no test $1; update operate.sh"
  (cd test/operate && "$tests" -test.timeout 0 -test.run "^$1\$")
}

kill_leaders() {
  cluster
  make_image
  OVERLAY=ha install_millrace "$(devcluster/load-image.sh .build/image)"
  title "Killing leaders while runs are in flight"
  play TestRunsExecuteExactlyOnceAcrossLeaderFailovers
}

# load_image exports IMAGE_TAG, a new tag of localhost/millrace that names this checkout's image in the cluster.
load_image() {
  eval "$(devcluster/env.sh)"
  make_image
  IMAGE_TAG=$(cksum <.build/image/index.json | cut -d' ' -f1)
  devcluster/load-image.sh .build/image "localhost/millrace:$IMAGE_TAG"
  export IMAGE_TAG DISK=$PWD/devcluster/.state/$NAME/tmp
}

# on_tekton checks that the devcluster NAME runs Tekton, and loads the image into it.
on_tekton() {
  devcluster/status.sh >/dev/null || die "set NAME to a running devcluster with Tekton; this test installs Millrace there"
  eval "$(devcluster/env.sh)"
  kubectl -n tekton-pipelines rollout status deployment/tekton-pipelines-controller --timeout=60s
  load_image
}

# trees exports a checkout of this version and one of each version in FROM.
trees() {
  local release
  title "Checkouts of this version${FROM:+, and of $FROM}"
  rm -rf "$work/trees"
  mkdir -p "$work/trees/new/millrace"
  git ls-files -z --cached --others --exclude-standard | xargs -0 cp --parents -t "$work/trees/new/millrace"
  RELEASES=
  for release in $FROM; do
    release=$(git rev-parse --short=7 --verify "$release^{commit}") || die "FROM must name commits of this checkout; run git fetch --unshallow"
    mkdir -p "$work/trees/$release/millrace"
    git archive "$release" | tar -x -C "$work/trees/$release/millrace"
    RELEASES+=" $release"
  done
  export TREES=$work/trees RELEASES
}

# operator_crds generates the Prometheus operator's CRDs from the Go types that the manifests' tests use.
operator_crds() {
  title "The Prometheus operator's CRDs"
  local generator types=github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1
  generator=$(go -C hack/tools/crdgen list -m -f '{{.Path}}/cmd/controller-gen@{{.Version}}' sigs.k8s.io/controller-tools)
  rm -rf "$work/operator" "$work/types"
  go -C hack/tools/manifests run "$generator" crd:maxDescLen=0 paths="$types" output:crd:dir="$work/types"
  mkdir "$work/operator"
  mv "$work"/types/monitoring.coreos.com_{podmonitors,prometheusrules}.yaml "$work/operator"
  export OPERATOR_CRDS=$work/operator
}

install_and_remove() {
  [ -n "${FROM:-}" ] || die "FROM is not set; run make e2e WHAT=install"
  operator_crds
  release_files
  title "Running the commands in the manual"
  play TestDocumentedInstallUpgradeAndUninstallCommandsWork
}

# release_files starts the cluster and tests the files of make release on it.
release_files() {
  devcluster/install.sh skopeo
  trees
  cluster
  export LOAD_IMAGE=$PWD/devcluster/load-image.sh
  PLATFORM=linux/$(go env GOARCH) # building for the other platforms would take minutes
  export PLATFORM
  title "Installing from the release files"
  play TestReleaseFilesInstallUpgradeAndUninstall
}

helm_chart() {
  local helm
  helm=$(hack/helm.sh)
  FROM=675f8b8e trees # this release's chart lets AKS edit the webhooks
  cluster
  PLATFORM=linux/$(go env GOARCH)
  export PLATFORM LOAD_IMAGE=$PWD/devcluster/load-image.sh
  title "Running the commands of the Helm page with $("$helm" version --short)"
  PATH=${helm%/*}:$PATH play TestHelmCommandsKeepRunsAndCRDs
}

mkdir -p "$work"
go test -c -tags e2e -o "$tests" ./test/operate
case ${1:-} in
  install) install_and_remove ;;
  release) FROM='' release_files ;;
  helm) helm_chart ;;
  kill) kill_leaders ;;
  beside)
    cluster
    load_image
    play TestOverlaysKeepAStandInForTektonOffMillracesRuns
    ;;
  migration)
    [ -f "${TEKTON:-}" ] || die "set TEKTON to the release file that Tekton was installed from"
    on_tekton
    make manifests IMAGE="localhost/millrace:$IMAGE_TAG"
    helm=$(hack/helm.sh)
    PATH=${helm%/*}:$PATH CHART=$PWD/.build/manifests/chart TEKTON=$(realpath "$TEKTON") play TestRandomWalkThroughTheMigrationChangesNoValue
    ;;
  tekton-cpu)
    on_tekton
    (cd test/operate && "$tests" -test.timeout 0 -test.run '^$' -test.bench TektonCPU -test.benchtime "${ROUNDS:-3}x")
    ;;
  *) die "usage: operate.sh install|release|helm|kill|beside|migration|tekton-cpu" ;;
esac
