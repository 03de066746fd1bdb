#!/bin/bash
# Prints the shell variables for using the cluster NAME:  eval "$(devcluster/env.sh)"
set -euo pipefail
source "$(dirname "$0")/lib.sh"
select_binaries

printf 'export KUBECONFIG=%q\n' "$state/kubeconfig"
# A cluster recreated on the same port must not reuse kubectl's discovery cache.
printf 'export KUBECACHEDIR=%q\n' "$state/kubectl-cache"
printf 'export PATH=%q:"$PATH"\n' "$bin"
# The latency benchmark and the end-to-end tests count API requests in the audit log.
printf 'export AUDIT_LOG=%q\n' "$state/log/audit.log"
