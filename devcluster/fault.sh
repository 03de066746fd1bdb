#!/bin/bash
# fault.sh FAULT NODE disrupts one node of a cluster with NODES above 1.
#
#   drain       cordon the node and evict its pods
#   partition   drop its network traffic; its pods keep running
#   power-off   stop all its processes without notice
#   reboot      power it off and on; its disk stays
#   delete      power it off and delete its Node, as a cloud provider does
#   restore     undo any of these, and wait until the node is ready
set -euo pipefail
source "$(dirname "$0")/lib.sh"
source "$here/workers.sh"
select_binaries

[ $# = 2 ] || die "usage: fault.sh drain|partition|power-off|reboot|delete|restore NODE"
need_root
pid_of node >/dev/null || die "the cluster is not running; start it with NODES=3 up.sh"
[[ " $(workers | xargs) " == *" $2 "* ]] || die "there is no node $2; a cluster with NODES=3 has node-1 to node-3"

# power_off disconnects the node first. Otherwise the kernel would close its connections cleanly.
power_off() {
  ! pid_of "$1" >/dev/null || disconnect "$1"
  stop "$1"
}

restore() {
  start_worker "$1"
  connect "$1"
  wait_for 300 "$1" node_ready "$1" "$1"
  kubectl uncordon "$1" >/dev/null
  wait_for 300 "the node controller to remove the taints of $1" untainted "$1"
}

untainted() { ! [[ $(kubectl get node "$1" -o jsonpath='{.spec.taints[*].key}') =~ unreachable|not-ready|unschedulable ]]; }

case $1 in
  drain) kubectl drain "$2" --force --delete-emptydir-data --timeout=5m >/dev/null ;;
  partition) disconnect "$2" ;;
  power-off) power_off "$2" ;;
  reboot) power_off "$2" && restore "$2" ;;
  delete) power_off "$2" && kubectl delete node "$2" >/dev/null ;;
  restore) restore "$2" ;;
  *) die "unknown fault $1; use drain, partition, power-off, reboot, delete or restore" ;;
esac
say "$1 $2: done"
