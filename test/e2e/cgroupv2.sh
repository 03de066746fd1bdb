#!/usr/bin/env bash
# make e2e WHAT=cgroup-v2: runs the tests that depend on how the kernel limits and kills a step, in a virtual machine with cgroup v2.
# There, an OOM kill ends every process of the container, including the entrypoint. The script runs itself in the guest.
#   ONLY=PATTERN        run these end-to-end tests instead
#   BINARIES=compiled   or packaged; see devcluster/README.md
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh
export BINARIES=${BINARIES:-compiled} PROGRAMS=$PWD/.build/programs

tests='RetryRaisesTheMemory/(succeeds|fails|task-level)|EachKindOfSecretIsMasked|RegistryPagesCachesAndRerunsWork/Caches|UsageOfRealSteps'
inputs='/(a-step-is-killed|step-(exit-137|killed-continues|out-of-memory)|killed-command|self-signal|skipped-exit-code)[.]yaml'

in_guest() {
  local only status=0
  only=$(cat .build/vm-only)
  export NAME=vm REGISTRY_CA=$PWD/.build/registry-ca.pem KEEP_NAMESPACES=1 AUDIT=0
  devcluster/up.sh
  eval "$(devcluster/env.sh)"
  unpack_registry
  trust_test_registry
  install_millrace "$(devcluster/load-image.sh .build/image)" REGISTRY_MIRROR=http://10.99.0.1:5000
  [ -n "$only" ] || play parity -test.parallel 2 -test.run RecordedOutcomes -all -only "$inputs" || status=$?
  play e2e -test.parallel 2 -test.run "${only:-$tests}"
  return $status
}

if [ "${1:-}" = guest ]; then
  in_guest
  exit
fi
build_test_programs
unpack_registry
echo "${ONLY:-}" >.build/vm-only
hack/vm.sh 'test/e2e/cgroupv2.sh guest' .build/{programs,docker-registry,vm-only}
