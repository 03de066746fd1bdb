#!/usr/bin/env bash
# make e2e-install, e2e-release, e2e-kill: the documented procedures, on a cluster of its own.
# Ends the cluster that it started; KEEP=1 leaves it.
#   operate.sh install   FROM='COMMIT…'   the versions to upgrade from, oldest first
#   operate.sh release                    only the part of install that uses dist/
#   operate.sh kill      MINUTES=10 EVERY=20s RUNS=50
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never somebody's own cluster
keep=${KEEP:-}
unset KEEP # which would be meant for make demo, too
export NAME=${NAME:-operate} PORT=${PORT:-7643} AUDIT=1
work=$PWD/.build/operate tests=$PWD/.build/operate/operate.test
[ "$(id -u)" = 0 ] || die "this starts a cluster, and that needs root"

started=no
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # impatience would leave half of it behind
  if [ "$started" = yes ] && [ "$keep" != 1 ]; then devcluster/down.sh; fi
  exit $status
}
trap clean_up EXIT

cluster() {
  title "A cluster"
  devcluster/down.sh # what an earlier run left, wanted or not
  started=yes
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  export DISK=$PWD/devcluster/.state/$NAME/tmp
}

# play TEST: one of the package's, from its folder, as go test does.
play() { (cd test/operate && "$tests" -test.timeout 0 -test.run "^$1\$"); }

kill_leaders() {
  cluster
  make image PLATFORM="linux/$(go env GOARCH)"
  OVERLAY=ha install_millrace "$(devcluster/load-image.sh .build/image)"
  title "Leaders end under work"
  play TestLeadersEndAndEveryRunIsDoneOnce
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

# operator_crds are the types of the Prometheus operator, made from the Go types that the
# manifests are held to by their own tests.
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
  [ -n "${FROM:-}" ] || die "FROM is not set; run make e2e-install"
  operator_crds
  release_files
  title "By the words of the pages"
  play TestAnInstallsLifeByTheWordsOfThePages
}

# release_files starts the cluster and tests the files of make release on it.
release_files() {
  devcluster/install.sh skopeo
  trees
  cluster
  export LOAD_IMAGE=$PWD/devcluster/load-image.sh
  PLATFORM=linux/$(go env GOARCH) # make image, as the README has it, makes one for others too: minutes, the first time
  export PLATFORM
  title "From the release files alone"
  play TestReleaseFilesInstallUpgradeAndUninstall
}

mkdir -p "$work"
go test -c -tags e2e -o "$tests" ./test/operate
case ${1:-} in
  install) install_and_remove ;;
  release) FROM='' release_files ;;
  kill) kill_leaders ;;
  *) die "usage: operate.sh install|release|kill" ;;
esac
