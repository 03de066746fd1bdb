# shellcheck shell=bash
# Paths and functions that the devcluster scripts source. It reads these variables:
#
#   NAME   the cluster's name (default: dev)
#   STATE  the parent of each cluster's state directory (default: .state beside this file)
#
# The scripts write only to the paths below and to /run/millrace-devcluster (see machine.sh).

export NAME=${NAME:-dev}
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
build=$here/.build
bin=$build/bin
packaged=$build/packaged
export STATE
STATE=$(realpath -m "${STATE:-$here/.state}")
state=$STATE/$NAME
# Machine-wide names, such as the cgroup's, are derived from the state directory to keep them unique.
id=$(printf %s "$state" | sha256sum | cut -c1-8)
cgroup=millrace-$id
# The components of a cluster, in the order in which they are stopped.
parts=(kube-scheduler kube-controller-manager kube-apiserver etcd relay node)
export LC_ALL=C

# workers prints the nodes of a cluster with NODES above 1. The part "node" then runs no kubelet.
workers() {
  local count
  count=$(sed -n 's/^NODES=//p' "$state/settings" 2>/dev/null) || true
  [ "${count:-1}" = 1 ] || seq -f node-%g "$count"
}
mapfile -t -O ${#parts[@]} parts < <(workers)

started=$EPOCHREALTIME

# elapsed prints the seconds since this script started, as 12.3.
elapsed() {
  local us=$((${EPOCHREALTIME/./} - ${started/./}))
  printf '%d.%d' $((us / 1000000)) $((us / 100000 % 10))
}

say() { printf 'devcluster %s: %5ss  %s\n' "$NAME" "$(elapsed)" "$*"; }

die() {
  printf 'devcluster %s: %s\n' "$NAME" "$*" >&2
  exit 1
}

[[ $NAME =~ ^[a-z0-9][a-z0-9-]*$ ]] || die "NAME may contain only lower-case letters, digits and dashes"

is_packaged() { grep -qsx BINARIES=packaged "$state/settings"; }

# select_binaries points bin at the programs that this cluster was created with.
select_binaries() { ! is_packaged || bin=$packaged/bin; }

need_root() {
  [ "$(id -u)" = 0 ] || die "managing a node's namespaces, mounts and cgroups needs root; run this as root"
}

# wait_for SECONDS WHAT COMMAND... repeats the command until it succeeds. After 20 s it polls less
# often, because on a slow machine the command takes CPU time from the component that is starting.
wait_for() {
  local end=$((SECONDS + $1)) slow=$((SECONDS + 20)) what=$2
  shift 2
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || {
      printf 'devcluster %s: timed out waiting for %s; the logs are in %s\n' "$NAME" "$what" "$state/log" >&2
      return 1
    }
    if [ "$SECONDS" -lt "$slow" ]; then sleep 0.1; else sleep 2; fi
  done
}

# started_at PID prints a process's start time (field 22 of stat in proc(5)), which detects a reused PID.
# It prints nothing for an exited process or a zombie, since a container's PID 1 may take seconds to reap it.
started_at() {
  local stat
  stat=$(cat "/proc/$1/stat" 2>/dev/null) || return 0
  # The command name in parentheses may contain spaces, so count the fields after it.
  # shellcheck disable=SC2086
  set -- ${stat##*) }
  case $1 in Z | X) ;; *) echo "${20}" ;; esac
}

# pid_of NAME prints a component's PID, and fails if the component is not running.
pid_of() {
  local pid start
  read -r pid start 2>/dev/null <"$state/pid/$1" || return 1
  [ -n "$start" ] && [ "$(started_at "$pid")" = "$start" ] && echo "$pid"
}

# start NAME COMMAND... starts a component as a daemon with its own log, unless it is running.
start() {
  local name=$1
  shift
  ! pid_of "$name" >/dev/null || return 0
  # Close descriptors 8 and 9, so that the daemon does not inherit this script's locks.
  setsid "$@" >>"$state/log/$name.log" 2>&1 </dev/null 8>&- 9>&- &
  echo "$! $(started_at $!)" >"$state/pid/$name"
}

# stop_all kills every component and waits until the processes and cgroups are gone. It uses SIGKILL, which
# the components tolerate, because the API server's graceful shutdown takes seconds while watches are open.
stop_all() {
  local part
  for part in "${parts[@]}"; do stop "$part"; done
  # A kubelet spends 3 s on each leftover cgroup, which would slow down the next start.
  wait_for 60 "the kernel to release the cgroups $cgroup" remove_cgroups
}

stop() {
  local pid
  if pid=$(pid_of "$1"); then
    # For a node, kill PID 1 of its PID namespace. The parent exits once the namespace is empty.
    [[ $1 != node* ]] || read -r pid <"/proc/$pid/task/$pid/children" || true
    kill -KILL "$pid" 2>/dev/null || true
    wait_for 60 "$1 to exit" gone "$1"
  fi
  rm -f "$state/pid/$1"
}

# remove_cgroups [WORKER] removes the cgroups. It fails until their last process has been reaped.
remove_cgroups() {
  local dir
  cgroups "$@" | while read -r dir; do rmdir "$dir" || true; done
  [ -z "$(cgroups "$@")" ]
}

cgroups() { find /sys/fs/cgroup -depth -type d -path "*/$cgroup${1:+-$1}*"; }

# in_node COMMAND... runs the command in the control plane's network namespace.
in_node() { nsenter --net="/proc/$(pid_of node)/ns/net" "$@"; }

kubectl() { KUBECACHEDIR="$state/kubectl-cache" "$bin/kubectl" --kubeconfig "$state/kubeconfig" "$@"; }

gone() { ! pid_of "$1"; }

# lock FILE waits for an exclusive lock on descriptor 9, and holds it until the script exits.
lock() {
  mkdir -p "$(dirname "$1")"
  exec 9>"$1"
  flock -n 9 || {
    say "waiting for another script that holds $1"
    flock 9
  }
}
