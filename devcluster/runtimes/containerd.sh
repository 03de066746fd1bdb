# shellcheck shell=bash
# Runs containerd in a node; sourced by node.sh.

runtime_socket=/run/containerd/containerd.sock runtime_name=containerd
kubelet_gates=EventedPLEG=true                                 # the runtime reports exits, instead of being polled each second
! is_packaged || kubelet_gates=KubeletCrashLoopBackOffMax=true # containerd 1.6 has no events for EventedPLEG

write_registry_config() {
  mkdir -p "$config/certs.d/_default"
  cat >"$config/certs.d/_default/hosts.toml" <<'Y'
server = "http://10.99.0.1:5000"
[host."http://10.99.0.1:5000"]
  capabilities = ["pull", "resolve"]
Y
}

# Debian's containerd 1.x reads version 2 of the configuration.
write_containerd_v2_config() {
  cat >"$config/containerd.toml" <<Y
version = 2
root = "$node/containerd"
state = "/run/containerd/state"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/pause:1"
  restrict_oom_score_adj = true
  disable_apparmor = true
  registry = {config_path = "$config/certs.d"}
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$config/cni"}
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    options = {BinaryName = "$(command -v "$OCI_RUNTIME")"}
Y
}

write_containerd_config() {
  local fast=false
  [ "$KUBELET" != fast ] || fast=true
  # Unused plugins are disabled, because they create directories on the host or warn about missing kernel modules.
  cat >"$config/containerd.toml" <<Y
version = 3
root = "$node/containerd"
state = "/run/containerd/state"
disabled_plugins = [
  "io.containerd.internal.v1.opt", "io.containerd.internal.v1.tracing", "io.containerd.tracing.processor.v1.otlp",
  "io.containerd.nri.v1.nri",
  "io.containerd.snapshotter.v1.blockfile", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.devmapper",
  "io.containerd.snapshotter.v1.erofs", "io.containerd.snapshotter.v1.zfs",
]
[plugins."io.containerd.metadata.v1.bolt"]
  no_sync = $fast
[grpc]
  address = "/run/containerd/containerd.sock"
[plugins."io.containerd.cri.v1.images"]
  snapshotter = "overlayfs"
  [plugins."io.containerd.cri.v1.images".pinned_images]
    sandbox = "localhost/pause:1"
  [plugins."io.containerd.cri.v1.images".registry]
    config_path = "$config/certs.d"
[plugins."io.containerd.cri.v1.runtime"]
  restrict_oom_score_adj = true # the host may forbid lowering the OOM score
  disable_apparmor = true
  [plugins."io.containerd.cri.v1.runtime".cni]
    bin_dirs = ["/usr/lib/cni"]
    use_internal_loopback = $fast
    conf_dir = "$config/cni"
  [plugins."io.containerd.cri.v1.runtime".containerd]
    default_runtime_name = "runc"
    [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.runc.options]
        BinaryName = "$(command -v "$OCI_RUNTIME")"
        SystemdCgroup = false
Y
  # A pod with hostUsers: false needs ID-mapped mounts, which conda-forge's crun and Debian's runc 1.1 cannot create.
  [ "$OCI_RUNTIME" != crun ] || cat >>"$config/containerd.toml" <<Y
    [plugins."io.containerd.cri.v1.runtime".containerd.runtimes.userns]
      runtime_type = "io.containerd.runc.v2"
      options = {BinaryName = "$packaged/runc/bin/runc", SystemdCgroup = false}
Y
}

start_runtime() {
  write_registry_config
  if is_packaged; then write_containerd_v2_config; else write_containerd_config; fi
  run containerd "$bin/containerd" --config "$config/containerd.toml" --log-level warn
}
