#!/usr/bin/env bash
# vm.sh COMMAND [FILE...] runs a command on cgroup v2, in QEMU with Debian's kernel and systemd. The guest gets this checkout, its
# image and the given files. Compiling under emulation would take hours, so the binaries are built here, and the guest's go command does nothing.
#   BINARIES=packaged   or compiled; see devcluster/README.md
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. test/e2e/lib.sh
[ "$(id -u)" = 0 ] || die "building the guest's file system needs root"
[ "$(go env GOARCH)" = amd64 ] || die "the guest is amd64, so run this on an amd64 machine"
binaries=${BINARIES:-packaged} dir=$PWD/.build/vm
root=$dir/root command=$1 files=("${@:2}")

build_binaries() {
  case $binaries in
    packaged) devcluster/packages.sh && prebuilt=(devcluster/.build/packaged) ;;
    compiled) devcluster/build.sh && prebuilt=(devcluster/.build/{bin,*.inputs}) ;;
    *) die "BINARIES must be packaged or compiled, not $binaries" ;;
  esac
  make image PLATFORM=linux/amd64
}

# The guest has no network, so it gets the packages that devcluster/install.sh would install.
install_debian() {
  [ ! -e "$dir/installed" ] || return 0
  local packages=linux-image-cloud-amd64,systemd-sysv,make,procps,bash-static,busybox-static,containernetworking-plugins
  rm -rf "$root"
  mkdir -p "$dir"
  mmdebstrap --quiet --variant=minbase --include="$packages,ca-certificates,curl,iproute2,openssl,runc" bookworm "$root"
  touch "$dir/installed"
}

prepare_disk() {
  rm -rf "$root/millrace"
  mkdir "$root/millrace"
  { git ls-files && printf '%s\n' .build/image "${prebuilt[@]}" "${files[@]}"; } | tar -c -T - | tar -x -C "$root/millrace"
  printf '#!/bin/sh\ncase "$*" in "env GOARCH") echo amd64 ;; version) echo "%s" ;; esac\n' "$(go version)" >"$root/usr/local/bin/go"
  chmod +x "$root/usr/local/bin/go"
  echo '127.0.0.1 localhost' >"$root/etc/hosts"
  echo "test -e /sys/fs/cgroup/cgroup.controllers && $command && echo passed on cgroup v2" >"$root/command"
  cat >"$root/etc/systemd/system/command.service" <<Y
[Unit]
After=basic.target
SuccessAction=poweroff-immediate
FailureAction=poweroff-immediate
[Service]
Type=oneshot
WorkingDirectory=/millrace
Environment=HOME=/root BINARIES=$binaries VERSION=vm
StandardOutput=file:/dev/ttyS0
ExecStart=/bin/sh /command
Y
  rm -f "$dir/disk"
  mkfs.ext4 -q -d "$root" "$dir/disk" 8G
}

devcluster/install.sh mmdebstrap qemu-system-x86 e2fsprogs
title "Building the binaries and the guest"
build_binaries
install_debian
prepare_disk
title "Booting the guest"
# Without KVM, the guest's clock counts instructions, so a slow or busy host causes no timeouts in it.
machine=(-accel tcg -icount shift=0 -smp 1)
[ ! -w /dev/kvm ] || machine=(-accel kvm -smp 2)
timeout 2h qemu-system-x86_64 "${machine[@]}" -cpu max -m 4G -nic none -display none -serial stdio -no-reboot \
  -drive "file=$dir/disk,format=raw,if=virtio,cache=unsafe" -kernel "$root"/boot/vmlinuz-* -initrd "$root"/boot/initrd.img-* \
  -append 'root=/dev/vda rw console=ttyS0 quiet panic=-1 mitigations=off systemd.unit=command.service' </dev/null | tee "$dir/console.log"
rm "$dir/disk"
grep -q 'passed on cgroup v2' "$dir/console.log" || die "$command failed in the guest; its output is in $dir/console.log"
