# shellcheck shell=bash
# Runs CRI-O in a node; sourced by node.sh.

source "$here/runtimes/supplied.sh"
runtime_socket=/run/crio/crio.sock runtime_name=cri-o

write_crio_config() {
  mkdir -p /etc/crio /etc/containers
  echo '{"default": [{"type": "insecureAcceptAnything"}]}' | tee /etc/crio/policy.json >/etc/containers/policy.json
  echo 'unqualified-search-registries = ["docker.io"]' >/etc/containers/registries.conf
  cat >/etc/crio/crio.conf <<Y
[crio]
root = "$node/containerd/crio"
runroot = "/run/containers/storage"
storage_driver = "overlay"
[crio.api]
listen = "$runtime_socket"
stream_address = "127.0.0.1"
[crio.runtime]
cgroup_manager = "cgroupfs"
default_runtime = "$OCI_RUNTIME"
pinns_path = "$RUNTIME_BIN/pinns"
disable_hostport_mapping = true
enable_criu_support = false
irqbalance_config_restore_file = "disable"
log_level = "warn"
[crio.runtime.runtimes.$OCI_RUNTIME]
runtime_path = "/run/bin/$OCI_RUNTIME"
runtime_root = "/run/$OCI_RUNTIME"
monitor_path = "$RUNTIME_BIN/conmon"
monitor_cgroup = "pod"
[crio.image]
pause_image = "localhost/pause:1"
[crio.network]
network_dir = "$config/cni"
plugin_dirs = ["/usr/lib/cni"]
[crio.nri]
enable_nri = false
Y
}

# hide_hugetlb removes a controller that cgroup v1 has not mounted from /proc/cgroups. CRI-O would set its limits, and every container would fail.
hide_hugetlb() {
  [ ! -e /sys/fs/cgroup/cgroup.controllers ] && [ ! -e /sys/fs/cgroup/hugetlb ] || return 0
  grep -v ^hugetlb /proc/cgroups >/run/cgroups
  mount --bind /run/cgroups /proc/cgroups
}

start_runtime() {
  hide_host_paths
  hide_hugetlb
  wrap_oci_runtime
  write_crio_config
  run crio "${through_imgserver[@]}" crio
}
