#!/bin/bash
# install.sh [PACKAGE...] installs the Debian packages that a cluster needs, and those named.
# It prints nothing if they are all installed.
set -euo pipefail
source "$(dirname "$0")/lib.sh"

packages=(
  bash-static busybox-static  # the contents of the base image
  containernetworking-plugins # bridge, host-local, loopback: the pods' network
  ca-certificates curl        # waiting for the API server and containerd
  iproute2                    # the node's addresses
  jq                          # the manual's commands
  openssl                     # the cluster's keys
  runc                        # the container runtime, which cannot be built without cgo
  "$@"
)

missing=()
for package in "${packages[@]}"; do
  dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
done
[ ${#missing[@]} -gt 0 ] || exit 0

need_root
command -v apt-get >/dev/null || die "apt-get is not available; install these packages yourself: ${missing[*]}"
say "installing ${missing[*]}"
mkdir -p "$build"
export DEBIAN_FRONTEND=noninteractive
quietly() {
  ! "$@" >"$build/apt.log" 2>&1 || return 0
  sed -n '/^E:/p' "$build/apt.log" | tail -n 3 >&2
  die "$1 failed; check the network and the output in $build/apt.log"
}
quietly apt-get -q update
quietly apt-get -q install -y --no-install-recommends "${missing[@]}"
say "installed"
