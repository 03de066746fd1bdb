#!/usr/bin/env bash
# make bench WHAT=pipeline: starts two clusters with a default kubelet, installs an earlier release in one and
# this checkout in the other, measures, and removes the clusters.
#   BINARIES=packaged   Kubernetes 1.33 instead of 1.37; both can be measured at the same time
#   IMAGE_VOLUMES=0     both controllers use an init container, even on 1.37
#   TEKTON=KUBECONFIG   also measure Tekton, on a devcluster that already runs it; the benchmark changes its feature flags,
#                       and the workload scale removes that cluster
#   ONLY=PATTERN        only the workloads that match: noop, chain, pull, typical, steps, build, scale
#   BUILDS=300          the builds that scale starts; the number of completed ones changes in proportion
#   RELEASED=0          leave out the earlier release
#   BASELINE=COMMIT     measure that commit with and without prestart, instead of the earlier release
#   GIT_LOGIN=1         give every task a git login, so that its log is masked
#   ROUNDS=5            samples of each workload; WRITE needs at least 5
#   PORT=7843           the first of two ports (default with packaged binaries: 7845)
#   WRITE=1             update results.json and bench/README.md for this Kubernetes version
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never use the developer's cluster
export KUBELET=default AUDIT=0 BINARIES=${BINARIES:-compiled}
# The benchmark counts bytes in etcd's history. The consistency check decodes every stored object every five minutes, with or without new runs.
export APISERVER_ARGS='--etcd-compaction-interval=0 --feature-gates=DetectCacheInconsistency=false'
if [ "$BINARIES" = packaged ]; then port=${PORT:-7845}; else port=${PORT:-7843}; fi
current=race-$port released=race-$((port + 1))
release=${BASELINE:-675f8b8e} side=${BASELINE:+baseline}
dir=.build/pipeline

case ${IMAGE_VOLUMES:-1} in
  1) mode=auto variant= ;;
  0) mode=init-container variant=' without image volumes' ;;
  *) die "IMAGE_VOLUMES must be 0 or 1, not $IMAGE_VOLUMES" ;;
esac
case ${RELEASED:-1} in
  1) ;;
  0) released= ;;
  *) die "RELEASED must be 0 or 1, not $RELEASED" ;;
esac
[ -z "$side" ] || [ -z "${WRITE:-}" ] || die "the results table has no column for BASELINE; leave out WRITE"
[ -z "${GIT_LOGIN:-}" ] || [ -z "${WRITE:-}" ] || die "the results table has no column for GIT_LOGIN; leave out WRITE"
[ "$(id -u)" = 0 ] || die "make bench WHAT=pipeline starts clusters, which needs root"

build() {
  local platform
  platform=linux/$(go env GOARCH)
  go build -o .build/bin/latency ./test/latency
  make --silent .build/bin/kwok
  make image PLATFORM="$platform"
  if [ -n "$released" ] && ! [ -e "$dir/$release/.build/image/index.json" ]; then
    mkdir -p "$dir/$release"
    git archive "$release" | tar -x -C "$dir/$release"
    make -C "$dir/$release" image PLATFORM="$platform" VERSION="$release"
  fi
}

# cluster NAME PORT CHECKOUT starts a cluster with the image and manifests of that checkout.
cluster() (
  export NAME=$1 PORT=$2
  KEEP='' devcluster/down.sh
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  image=$(devcluster/load-image.sh "$3/.build/image")
  cd "$3"
  # The cluster's image server replaces every registry. Prestart looks up image tags there.
  install_millrace "$image" ENTRYPOINT_MODE=$mode REGISTRY_MIRROR=http://10.99.0.1:5000 RESOLVER_ALLOWED_HOSTS=10.99.0.1
)

kubeconfig() (
  eval "$(NAME=$1 devcluster/env.sh)"
  echo "$KUBECONFIG"
)

clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # an interrupted cleanup would leave a cluster behind
  wait
  for name in "$current" ${released:+"$released"}; do KEEP='' NAME=$name devcluster/down.sh >&2; done
  exit $status
}
trap clean_up EXIT

# Concurrent runs share the build directory, so they set up one after the other. Each then
# waits for the setup of the others, which would disturb its samples.
mkdir -p $dir
exec 6>$dir/lock
flock 6
{
  build
  if [ -n "$released" ]; then cluster "$released" $((port + 1)) "$dir/$release"; fi &
  cluster "$current" "$port" .
  wait $!
} >&2 6>&-
flock -u 6
sleep 1
flock -s 6
exec 6>&-

.build/bin/latency pipeline -current "$(kubeconfig "$current")" ${released:+"-${side:-released}" "$(kubeconfig "$released")"} \
  -variant "$variant${BUILDS:+, $BUILDS builds}" ${BUILDS:+-builds "$BUILDS"} \
  ${TEKTON:+-tekton "$TEKTON"} ${ONLY:+-only "$ONLY"} ${ROUNDS:+-rounds "$ROUNDS"} ${GIT_LOGIN:+-git-login} \
  ${WRITE:+-results test/latency/results.json -write-docs bench/README.md}
