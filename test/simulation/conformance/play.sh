#!/usr/bin/env bash
# make e2e WHAT=conformance: runs the API conformance scripts against a real API server on a temporary cluster.
# -update records the responses. The last line reports how many responses match the recording.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
unset KUBECONFIG # never use the developer's cluster
export NAME=dialogue PORT=${PORT:-7443} AUDIT=0
said=$(mktemp) failed=0
trap 'rm -f "$said"; KEEP="" devcluster/down.sh' EXIT
devcluster/up.sh
eval "$(devcluster/env.sh)"
go test -count=1 -tags e2e -run '^TestRealAPIServerMatchesRecordedResponses$' -v ./test/simulation/conformance "$@" >"$said" || failed=1
KEEP="" devcluster/down.sh
trap 'rm -f "$said"' EXIT
grep -v -E '^(=== RUN|PASS$|ok  |--- PASS)' "$said"
exit "$failed"
