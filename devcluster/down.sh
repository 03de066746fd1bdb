#!/bin/bash
# Stops the cluster NAME and removes its processes, mounts, cgroups, network and state directory.
# KEEP=1 keeps the directory, with the objects, logs and images, for the next up.sh.
set -euo pipefail
source "$(dirname "$0")/lib.sh"
source "$here/machine.sh"

main() {
  [ -d "$state" ] || {
    say "no cluster to stop"
    return 0
  }
  need_root
  lock "$state/lock"
  stop_all
  machine_leave
  [ -n "${KEEP:-}" ] || rm -rf "$state"
  say "down"
}

main
