#!/usr/bin/env bash
# make test: what gates a change. Lint, unit tests, then
# a real cluster of its own (beside one that may be running), Millrace in it,
# and the end-to-end tests. Ends the cluster that it started; KEEP=1 leaves it.
#   ACCEPTANCE_DIR, ACCEPTANCE_LIST   more YAML to try, as make acceptance does
#   ACCEPTANCE_CASES                  more verdicts to compare, as make acceptance-validation does
#   PARITY_DIR                        folders with an expected.json, as for make parity
#   EXTRA=1                           also test/parity and the slower end-to-end tests; .ci/run sets it
#   BESIDE                            Make targets to run during the end-to-end tests, which mostly wait
#   FULL=1                            EXTRA=1 and the slowest suites; make verify sets it
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
unset KUBECONFIG # never somebody's own cluster
export NAME=test PORT=${PORT:-16443} AUDIT=1
mkdir -p .build
exec 9>.build/gate.lock
flock -n 9 || die "make test is running in this checkout already, and two would end each other's cluster"

# Said now, and not after minutes of linting.
[ "$(id -u)" = 0 ] || die "make test starts a cluster, and that needs root (make lint and make unit do not)"
command -v go >/dev/null || die "go is not on the PATH"

report=() name=packages
# step NAME COMMAND…: runs it, and keeps how long it took for the end.
step() {
  local from=$SECONDS
  name=$1
  shift
  title "$name"
  "$@" 9>&- # what outlives the gate must not keep its lock
  report+=("$(printf '%-28s %4ds' "$name" $((SECONDS - from)))")
}

started=no beside=
clean_up() {
  local status=$?
  trap - EXIT
  trap '' INT TERM HUP # impatience would leave half of it behind
  if [ -n "$beside" ]; then kill -- "-$beside" 2>/dev/null && wait "$beside" || true; fi
  if [ "$started" = yes ] && [ "${KEEP:-}" != 1 ]; then devcluster/down.sh; fi
  title "Took"
  printf '%s\n' "${report[@]:-nothing}"
  case $status in
    0) title "All of it passed." ;;
    129 | 130 | 143) title "Interrupted, at: $name" ;;
    *) title "${red}Failed (exit $status), at: $name. See above.${plain}" ;;
  esac
  exit $status
}
trap clean_up EXIT

cluster() {
  KEEP='' devcluster/down.sh # what an earlier run left, wanted or not
  started=yes
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
}

install() {
  make image PLATFORM="linux/$(go env GOARCH)"
  # The image server of the cluster stands in for every registry.
  install_millrace "$(devcluster/load-image.sh .build/image)" REGISTRY_MIRROR=http://10.99.0.1:5000 RESOLVER_ALLOWED_HOSTS=10.99.0.1 RESOLVERS=external
}

# alpha tells whether a pipeline in a pipeline is let in.
alpha() { kubectl create --dry-run=server -f test/e2e/testdata/pipeline-in-pipeline.yaml >/dev/null 2>&1; }

examples() {
  local tries=300
  local try=(.build/bin/acceptance -timeout 10m) # against what hangs; a slow machine needs its time
  go build -o .build/bin/acceptance ./test/acceptance
  kubectl -n tekton-pipelines patch configmap feature-flags -p '{"data":{"enable-api-fields":"alpha"}}'
  until alpha; do # it takes effect when the controller hears of it
    [ $((tries -= 1)) -gt 0 ] || die "enable-api-fields=alpha has no effect"
    sleep 1
  done
  "${try[@]}" -dir test/e2e/testdata
  kubectl -n tekton-pipelines patch configmap feature-flags -p '{"data":null}'
  "${try[@]}" -dir examples
  [ -z "${ACCEPTANCE_DIR:-}" ] || "${try[@]}" -dir "$ACCEPTANCE_DIR" ${ACCEPTANCE_LIST:+-list "$ACCEPTANCE_LIST"}
}

verdicts() {
  .build/bin/acceptance -cases test/acceptance/testdata/validation.json
  [ -z "${ACCEPTANCE_CASES:-}" ] || .build/bin/acceptance -cases "$ACCEPTANCE_CASES"
}

# The targets get their own process group, so that clean_up can stop them.
start_beside() {
  set -m
  env -u NAME -u PORT -u KUBECONFIG nice make $BESIDE >.build/beside.log 2>&1 </dev/null 9>&- &
  beside=$!
  set +m
}

await_beside() {
  local status=0
  wait "$beside" || status=$?
  beside=
  cat .build/beside.log
  return $status
}

# The server is only unpacked, because installing it would start a system service.
unpack_sshd() {
  export SSHD=$PWD/.build/openssh/usr/sbin/sshd
  mkdir -p .build/openssh /run/sshd # as root, sshd needs this directory and this user
  id sshd >/dev/null 2>&1 || useradd --system --home-dir /run/sshd --shell /usr/sbin/nologin sshd
  [ -x "$SSHD" ] || (cd .build/openssh && { apt-get download -qq openssh-server || { apt-get update -qq && apt-get download -qq openssh-server; }; } && dpkg-deb -x ./*.deb .)
}

devcluster/install.sh openssh-client libwrap0 git gcc libc6-dev ca-certificates chromium fonts-dejavu-core # for the git resolver, the race detector and the live page
unpack_sshd
step "lint" make lint
step "unit tests" make unit
step "live page in Chromium" go test -count=1 -tags e2e ./hack/pictures
step "cluster (built once)" cluster
# Before Millrace is there: its admission would have a say in the answers.
[ -z "${FULL:-}" ] || step "the server beside its model" go test -count=1 -timeout 1h -tags e2e -run '^TestTheServerAnswersAsRecorded$' -v ./internal/testing/simulation/conformance
step "image and install" install
step "examples and bad input" examples
[ -z "${PARITY_DIR:-}${EXTRA:-}${FULL:-}" ] || step "recorded outcomes" make parity PARITY_DIR="${PARITY_DIR:-}" ALL="${EXTRA:-}${FULL:-}"
step "verdicts of admission" verdicts
slow='OverlaysAreApplied|CrashLoopingNativeSidecar|Kill9RightAfterCreate|APipelineSurvivesKill9'
[ -z "${EXTRA:-}" ] || slow=OverlaysAreApplied
[ -z "${FULL:-}" ] || slow=''
[ -z "${BESIDE:-}" ] || start_beside
step "end-to-end tests" go test -count=1 -timeout 1h -skip "$slow" -tags e2e -v ./test/e2e
[ -z "${BESIDE:-}" ] || step "$BESIDE" await_beside
