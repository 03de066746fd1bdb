#!/usr/bin/env bash
# make test WHAT=long: runs the suites that are too slow for .ci/run and that cover the changed files. It goes on after a failure.
# It skips the suites that have passed on the same code, so the same command resumes an interrupted or failed run.
#   BASE=COMMIT      compare with this commit instead of main
#   SUITES=all       run every suite, whatever has changed
#   SUITES='NAME…'   run only these, even if they have passed
#   LIST=1           print the suites instead
#   CRIO_BIN, DOCKER_BIN   directories with the programs of these runtimes; each adds a suite
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. test/e2e/lib.sh

# suites prints each suite's name and its arguments for make. Those that need no cluster come first.
suites() {
  cat <<'LIST'
site             site
live-page        e2e WHAT=live-page
unit             unit WHAT=full
fips             unit WHAT=fips
race             unit WHAT=race
course           learn WHAT=mutants
fuzz             fuzz
sim-few          sim WHAT=few
sim-shards       sim WHAT=shards
sim-replay       sim WHAT=replay
sim-random       sim WHAT=random SEEDS=500
sim-features     sim WHAT=features SEEDS=500
sim-retests      sim WHAT=retests SEEDS=300
sim-trust        sim WHAT=trust SEEDS=300
sim-deployments  sim WHAT=deployments SEEDS=300
sim-definitions  sim WHAT=definitions SEEDS=300
sim-outages      sim WHAT=outages SEEDS=300
sim-prestart     sim WHAT=prestart SEEDS=500
sim-controls     sim WHAT=controls SEEDS=500
sim-registry     sim WHAT=registry SEEDS=125
sim-plans        sim WHAT=plans
mutations        sim WHAT=mutations
publish          e2e WHAT=publish
cache-tools      e2e WHAT=cache-tools
conformance      e2e WHAT=conformance
controllers      e2e WHAT=controllers
e2e              e2e WHAT=fresh ONLY=. BINARIES=compiled
real-pods        parity WHAT=fresh
packaged         parity WHAT=packaged
oldest           e2e WHAT=fresh ONLY=. BINARIES=packaged
cgroup-v2        e2e WHAT=cgroup-v2
nodes            e2e WHAT=nodes
lost-nodes       e2e WHAT=lost-nodes
beside           e2e WHAT=beside
faults           e2e WHAT=faults
kill             e2e WHAT=kill
soak             e2e WHAT=soak
helm             e2e WHAT=helm
install          e2e WHAT=install
devcluster       -C devcluster selftest
LIST
  [ -z "${CRIO_BIN:-}" ] || echo 'crio             e2e WHAT=crio'
  [ -z "${DOCKER_BIN:-}" ] || echo 'docker           e2e WHAT=docker'
}

# covering_suites FILES prints the suites that suites.txt lists for these files, in the order in which they run.
covering_suites() {
  local changed=$1 pattern covering
  suites | cut -d' ' -f1 | grep -xFf <(grep '^[^#]' test/e2e/suites.txt | while read -r pattern covering; do
    if grep -qE "^($pattern)" <<<"$changed"; then tr ' ' '\n' <<<"$covering"; fi
  done) || true
}

# code identifies the checkout's commit and uncommitted changes.
code() { { git rev-parse HEAD && git diff HEAD && git ls-files -z --others --exclude-standard | xargs -0r cat; } | sha256sum; }

[ -z "${ONLY:-}" ] || die "ONLY does not apply to the long suites; use SUITES='NAME…'"
names=$(suites | cut -d' ' -f1)
case ${SUITES:-} in
all) SUITES= ;;
'')
  base=$(base_commit)
  changed=$(changed_files "$base")
  [ -n "$changed" ] || { say "nothing changed since $base; set BASE to an earlier commit, or add SUITES=all"; exit; }
  say "files changed since $base: $(wc -l <<<"$changed"); test/e2e/suites.txt maps them to suites" >&2
  names=$(covering_suites "$changed")
  [ -n "$names" ] || { say "no long suite covers these files, so .ci/run is enough"; exit; }
  ;;
esac
for name in ${SUITES:-}; do
  [ "$name" != all ] || die "SUITES=all takes no other names"
  [[ $name != @(crio|docker) ]] || grep -qxF "$name" <<<"$names" || die "the suite $name needs ${name^^}_BIN; see devcluster/README.md"
  grep -qxF -- "$name" <<<"$names" || die "there is no long suite $name; separate the names with spaces, and use these: $(xargs <<<"$names")"
done
if [ -n "${LIST:-}" ]; then
  for name in ${SUITES:-$names}; do suites | grep "^$name "; done
  exit
fi
unset KUBECONFIG NAME PORT KEEP # each suite starts and removes its own cluster

logs=.build/long passed=.build/long-passed
. test/e2e/parts.sh
mkdir -p $passed
exec 9>.build/long.lock
flock -n 9 || die "the long suites are already running in this checkout; wait for them to finish"
clear_parts
trap 'report_parts $?' EXIT
leave_out "suites that need another project's programs: make e2e WHAT=migration or pull-requests, make e2e ONLY='Chains|Archive', and make parity WHAT=differential"
[ -n "${CRIO_BIN:-}" ] || leave_out "the suite crio, which needs CRIO_BIN"
[ -n "${DOCKER_BIN:-}" ] || leave_out "the suite docker, which needs DOCKER_BIN"

say "suites: $(xargs <<<"${SUITES:-$names}")"
version=$(code)
earlier=()
for name in ${SUITES:-$names}; do
  if [ -z "${SUITES:-}" ] && [ "$(cat "$passed/$name" 2>/dev/null)" = "$version" ]; then
    earlier+=("$name")
    continue
  fi
  rm -f "$passed/$name"
  read -ra arguments < <(suites | sed -n "s/^$name  *//p")
  part "$name" make "${arguments[@]}"
  failed_parts | grep -qxF "$name" || echo "$version" >"$passed/$name"
done
[ ${#earlier[@]} = 0 ] || leave_out "suites that have passed on this code (SUITES='NAME…' runs them again): ${earlier[*]}"
[ -z "$(failed_parts)" ]
