#!/bin/bash
# Reports the state of the cluster NAME. Exits with 0 if every component is running and the API server
# is ready, 1 if the cluster is stopped, and 2 if it is partly running (up.sh starts the rest).
set -euo pipefail
source "$(dirname "$0")/lib.sh"

# tell prints a message without the elapsed time.
tell() { printf 'devcluster %s: %s\n' "$NAME" "$*"; }

alive=() dead=()
for part in "${parts[@]}"; do
  if pid_of "$part" >/dev/null; then alive+=("$part"); else dead+=("$part"); fi
done
if [ ${#alive[@]} = 0 ]; then
  tell "not running"
  exit 1
fi
if [ ${#dead[@]} -gt 0 ]; then
  tell "not running: ${dead[*]}; running: ${alive[*]}"
  exit 2
fi
server=$(sed -n 's/.*server: "\([^"]*\)".*/\1/p' "$state/kubeconfig")
if ! curl -sf --max-time 5 --cacert "$state/pki/ca.crt" "$server/readyz" >/dev/null; then
  tell "the API server at $server is not ready"
  exit 2
fi
tell "running, at $server"
