#!/bin/bash
# Runs a node as PID 1 of the PID, network and mount namespaces that up.sh created. It starts the container runtime,
# the kubelet and their helpers. When it exits, the kernel removes those processes, the mounts and the network.
#
#	this machine             the node
#	.state/NAME       ────▶  /run/node       a short path, because socket paths are limited to 107 bytes
#	.state/NAME/tmp   ────▶  /tmp/hostpath_pv, where the provisioner puts volumes
#	(nothing)                /run, /var/log, /var/lib/cni, /var/lib/kubelet in memory
#
# node.sh node-N is a worker (workers.sh), whose files are in .state/NAME/node-N. In a cluster with
# workers, node.sh without an argument runs only the registry and the relays.
set -euo pipefail
source "$(dirname "$0")/lib.sh"
select_binaries
export PATH=$bin:$packaged/crun/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
node=/run/node
config=$node/etc
worker=${1:-}
disk=$state${worker:+/$worker} cgroup=$cgroup${worker:+-$worker}
address=10.99.0.1 kubelet_address=127.0.0.1 pod_subnet=10.244.0.0/16
[ -z "$worker" ] || address=10.99.1.${worker#node-} kubelet_address=$address pod_subnet=10.244.${worker#node-}.0/24
RUNTIME=containerd imgserver_flags=()
while IFS='=' read -r setting value; do printf -v "$setting" %s "$value"; done <"$state/settings"

own_mounts() {
  case $state in /run/* | /var/log/* | /var/run/*) die "the state directory cannot be under /run or /var/log; change STATE" ;; esac
  mkdir -p "$disk"/{etc,pki,tmp,kubelet,podlogs,containerd,cni}
  # unshare made the mounts private. Share them again, so that volumes propagate between the node and its pods.
  mount --make-rshared /
  mount --bind "$disk/tmp" /tmp/hostpath_pv
  mount -t tmpfs -o mode=755 tmpfs /var/lib/cni
  mount -t tmpfs -o mode=755 tmpfs /var/lib/kubelet # the device plugin socket is here regardless of --root-dir
  mount -t tmpfs -o mode=755 tmpfs /var/log
  mount -t tmpfs -o mode=755 tmpfs /run
  mkdir -p "$node" /run/containerd /run/netns /run/lock
  mount --bind "$disk" "$node"
  [ -z "$worker" ] || mount --bind "$state/pki" "$node/pki"
  # On a disk, every container that ends makes the kernel flush the whole file system. A worker needs its disk to survive a reboot.
  [ "$KUBELET" != fast ] || [ -n "$worker" ] || mount -t tmpfs -o mode=711 tmpfs "$node/containerd"
  # crun refuses to run if cgroup v2 is mounted beside cgroup v1 and has a controller. This hides it from the node only.
  [ "$OCI_RUNTIME" != crun ] || ! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified
}

# own_cgroup creates a root cgroup for the node in each hierarchy, which separates its pods from other clusters'.
own_cgroup() {
  if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
    own_cgroup_v2
    return
  fi
  local hierarchy file
  for hierarchy in /sys/fs/cgroup/*/; do
    mkdir -p "$hierarchy$cgroup" || continue
    # a new cpuset is empty, and nothing can run in it
    for file in cpuset.cpus cpuset.mems; do
      [ ! -e "$hierarchy$file" ] || cat "$hierarchy$file" >"$hierarchy$cgroup/$file"
    done
  done
}

# On cgroup v2, a cgroup can use only the controllers that its parent enables. The kubelet enables them below the node's root.
own_cgroup_v2() {
  local controller
  for controller in cpuset cpu io memory pids hugetlb; do
    grep -qw "$controller" /sys/fs/cgroup/cgroup.controllers || continue
    grep -qw "$controller" /sys/fs/cgroup/cgroup.subtree_control ||
      echo "+$controller" >/sys/fs/cgroup/cgroup.subtree_control ||
      die "cgroup v2: cannot enable the $controller controller; in a container, move its processes out of the root cgroup first"
  done
  mkdir -p "/sys/fs/cgroup/$cgroup"
}

own_network() {
  ip link set lo up
  echo 1 >/proc/sys/net/ipv4/ip_forward
  if [ -n "$worker" ]; then
    wait_for 60 "the network of $worker" ip link set eth0 up
    ip addr add "$address/24" dev eth0
    ip route add default via 10.99.1.254
    return
  fi
  # The node's address and the kubernetes Service's ClusterIP go on lo, because some kernels lack dummy devices.
  ip addr add 10.99.0.1/32 dev lo
  ip addr add 10.96.0.1/32 dev lo
}

write_cni_config() {
  mkdir -p "$config/cni"
  cat >"$config/cni/10-bridge.conflist" <<Y
{"cniVersion": "0.4.0", "name": "pods", "plugins": [
  {"type": "bridge", "bridge": "cni0", "isGateway": true, "ipMasq": false, "hairpinMode": true,
   "ipam": {"type": "host-local", "dataDir": "$node/cni",
            "ranges": [[{"subnet": "$pod_subnet"}]], "routes": [{"dst": "0.0.0.0/0"}]}}]}
Y
}

# gates writes A=true,B=false as the lines of a YAML map.
gates() { tr ',' '\n' <<<"$1" | sed -n 's/^\([^=]*\)=\(.*\)/  \1: \2/p'; }

# speed_ups prints the settings of KUBELET=fast: no rate limits, parallel pulls, and
# restarts within a second, so that a test that kills a container need not wait.
speed_ups() {
  [ "$KUBELET" = fast ] || return 0
  cat <<Y
serializeImagePulls: false
registryPullQPS: 0
eventRecordQPS: 0
kubeAPIQPS: 500
kubeAPIBurst: 1000
crashLoopBackOff: {maxContainerRestartPeriod: 1s}
Y
}

# Eviction thresholds are off, so that a nearly full disk on the host does not evict pods.
write_kubelet_config() {
  echo "nameserver 10.96.0.10" >"$config/resolv.conf"
  cat >"$config/kubelet.yaml" <<Y
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $kubelet_address
healthzBindAddress: 127.0.0.1
containerRuntimeEndpoint: unix://$runtime_socket
cgroupDriver: cgroupfs
cgroupRoot: /$cgroup
failCgroupV1: false
failSwapOn: false
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: $node/pki/ca.crt}}
authorization: {mode: Webhook}
tlsCertFile: $node/pki/kubelet.crt
tlsPrivateKeyFile: $node/pki/kubelet.key
resolvConf: $config/resolv.conf
clusterDNS: [10.96.0.10] # there is no DNS server, but without this the kubelet warns for every pod
clusterDomain: cluster.local
podLogsDir: $node/podlogs
volumePluginDir: $node/kubelet/volumeplugins
maxPods: $MAX_PODS
oomScoreAdj: 0
makeIPTablesUtilChains: false
$(speed_ups)
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%", nodefs.inodesFree: "0%"}
enforceNodeAllocatable: [pods]
featureGates:
$(gates "$kubelet_gates")
$(gates "$FEATURE_GATES")
Y
}

# run NAME COMMAND... starts the command in the background with its own log.
run() {
  local name=$1
  shift
  "$@" >>"$state/log/$name${worker:+-$worker}.log" 2>&1 </dev/null &
}

# runtime_ready makes the kubelet's first request, the gRPC call Version with an empty message. After a reboot, containerd
# answers ctr long before it has recovered its containers, and the kubelet exits if this request fails.
runtime_ready() {
  head -c 5 /dev/zero | curl -sS --max-time 10 --http2-prior-knowledge --unix-socket "$runtime_socket" \
    -H 'Content-Type: application/grpc' --data-binary @- -o - http://localhost/runtime.v1.RuntimeService/Version | grep -a "$runtime_name"
}

# Each runtime's file sets runtime_socket, runtime_name and kubelet_gates, and defines start_runtime.
source "$here/runtimes/$RUNTIME.sh"

own_mounts
own_cgroup
own_network
write_cni_config
[ "$KUBELET" = fast ] || kubelet_gates=
write_kubelet_config
if [ -z "$worker" ]; then
  run imgserver "$bin/imgserver" serve -images "$node/images" -listen 0.0.0.0:5000 -pause "$bin/pause" "${imgserver_flags[@]}"
  run relay-node "$bin/relay" -listen 10.99.0.1:6443 -to 127.0.0.1:6443
  run relay-node "$bin/relay" -listen 10.96.0.1:443 -to 127.0.0.1:6443
  [ -z "$(workers)" ] || { wait && exit; }
  run volumes "$bin/volumes" /tmp/hostpath_pv
fi
start_runtime
wait_for 300 "$RUNTIME" runtime_ready
run kubelet "$bin/kubelet" --config="$config/kubelet.yaml" --kubeconfig="$node/pki/kubelet${worker:+-$worker}.kubeconfig" \
  --root-dir="$node/kubelet" --cert-dir="$node/kubelet/pki" --hostname-override="${worker:-localhost}" --node-ip="$address"
# If a supplied runtime crashes, the node stops, so that status.sh shows it and up.sh starts it again.
if [ "$RUNTIME" = containerd ]; then wait; else wait -n; fi
