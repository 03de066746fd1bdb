#!/usr/bin/env bash
# Installs each given release on a temporary cluster and runs this repository's inputs on it.
#   releases.sh record COMMIT     record new inputs in testdata/outcomes-COMMIT.txt, for the latest release (ONLY=pattern: record these again)
#   releases.sh upgrade COMMIT…   pause the recorded inputs between tasks, and upgrade to this checkout
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG KEEP
export NAME=${NAME:-releases} PORT=${PORT:-16445} AUDIT=0
root=$PWD

# install_tree DIR builds and installs the checkout in DIR, and waits until it is the only controller.
install_tree() (
  cd "$1"
  make_image
  install_millrace "$("$root/devcluster/load-image.sh" "$PWD/.build/image")" REGISTRY_MIRROR=http://10.99.0.1:5000
  until [ "$(kubectl -n tekton-pipelines get pods -o name | wc -l)" = 1 ]; do sleep 1; done
)

# has_package COMMIT NAME succeeds if the release has an internal package of that name, in whichever folder.
has_package() { [ -n "$(find ".build/releases/$1/internal" -type d -name "$2")" ]; }

# upgrade_from COMMIT installs this checkout. If COMMIT can pass files through a registry, a test does so across the upgrade.
upgrade_from() {
  if [ ! -d ".build/releases/$1/entrypoint/transfer" ]; then
    install_tree .
    return
  fi
  unpack_registry
  ! has_package "$1" buildcache || export HAS_RECORDS=1
  ! has_package "$1" stepusage || export HAS_REPORTS=1
  ! grep -rqF millrace.dev/reads ".build/releases/$1/crds" || export HAS_READS=1
  UPGRADE="$root/test/parity/releases.sh install" go test -count=1 -timeout 1h -tags e2e -v ./test/e2e -run '^TestUpgradeKeepsRegistryWorkspaces$' |
    tee .build/upgrade-registry.log
  grep -q '^--- PASS' .build/upgrade-registry.log || die "the test did not run, so nothing was upgraded"
}

case ${1:-} in
  record) test=(-run '^TestRecordRelease$' -run-timeout 4m) ;;
  upgrade) test=(-run '^TestUpgradeBetweenTasks$' -upgrade "$root/test/parity/releases.sh upgrade-from \$RELEASE") ;;
  upgrade-from) eval "$(devcluster/env.sh)"; upgrade_from "$2"; exit ;;
  install) eval "$(devcluster/env.sh)"; install_tree .; exit ;;
  *) die "usage: releases.sh record|upgrade COMMIT…" ;;
esac
shift

trap devcluster/down.sh EXIT
for release in "$@"; do
  title "$release"
  git cat-file -e "$release" || die "commit $release is missing; run git fetch --unshallow"
  tree=.build/releases/$release
  rm -rf "$tree" && mkdir -p "$tree"
  git archive "$release" | tar -x -C "$tree"
  devcluster/down.sh
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  VERSION=$release install_tree "$tree"
  RELEASE=$release go test -count=1 -timeout 2h -tags e2e -parallel 16 -v ./test/parity "${test[@]}" -release "$release" -only "${ONLY:-}" |
    grep -v '^=== [RPC]'
done
