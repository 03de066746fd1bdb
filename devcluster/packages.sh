#!/bin/bash
# Installs the programs of a BINARIES=packaged cluster into .build/packaged/bin:
#
#   conda-forge   Kubernetes and etcd
#   Debian        containerd
#   compiled      imgserver, relay, pause, volumes
#
# "packages.sh crun" installs only conda-forge's crun, and its runc for pods in a user namespace.
set -euo pipefail
source "$(dirname "$0")/lib.sh"

specs=(kubernetes-{server,node,client}=1.33 etcd)
log=$packaged/install.log

quietly() {
  "$@" >"$log" 2>&1 && return 0
  tail -n 5 "$log" >&2
  die "$1 failed; its output is in $log"
}

# from_conda_forge FOLDER PACKAGE... installs the packages into a new folder of .build/packaged.
from_conda_forge() {
  local client
  client=$(type -P micromamba || type -P mamba || type -P conda) ||
    die "packaged binaries need micromamba, mamba or conda on the PATH"
  say "installing ${*:2} from conda-forge"
  rm -rf "${packaged:?}/$1"
  quietly "$client" create --yes --prefix "$packaged/$1" --override-channels --channel conda-forge "${@:2}"
}

install_kubernetes() {
  [ "$(cat "$packaged/specs" 2>/dev/null)" != "${specs[*]}" ] || return 0
  local name
  from_conda_forge conda "${specs[@]}"
  for name in etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kubectl; do
    ln -sf "../conda/bin/$name" "$packaged/bin/"
  done
  echo "${specs[*]}" >"$packaged/specs"
}

# The package is only unpacked. Installing it would start a system service and
# conflict with Docker's containerd.
unpack_containerd() {
  [ ! -x "$packaged/bin/containerd" ] || return 0
  say "unpacking Debian's containerd"
  rm -rf "$packaged/debian"
  mkdir "$packaged/debian"
  cd "$packaged/debian"
  if ! apt-get download containerd >"$log" 2>&1; then
    quietly apt-get update
    quietly apt-get download containerd
  fi
  dpkg-deb --extract containerd_*.deb .
  ln -sf ../debian/usr/bin/{ctr,containerd-shim-runc-v2,containerd} "$packaged/bin/"
}

mkdir -p "$packaged/bin"
lock "$packaged/lock"
if [ "${1:-}" = crun ]; then
  [ -x "$packaged/crun/bin/crun" ] || from_conda_forge crun crun=1.27
  [ -x "$packaged/runc/bin/runc" ] || from_conda_forge runc runc=1.4
  exit
fi
install_kubernetes
unpack_containerd
[ -x "$packaged/bin/imgserver" ] || say "compiling imgserver, relay, pause and volumes"
CGO_ENABLED=0 quietly go -C "$here" build -buildvcs=false -trimpath -ldflags "-s -w" -o "$packaged/bin/" ./imgserver ./relay ./pause ./volumes
