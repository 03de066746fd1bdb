# shellcheck shell=bash
# The nodes of a cluster with NODES above 1; sourced after lib.sh. Each has its own network, mount and
# PID namespaces, kubelet and containerd. The control plane is on none of them, so it survives every fault.
#
#   control plane 10.99.0.1 ── bridge "nodes" 10.99.1.254 ──┬── node-1 10.99.1.1, pods 10.244.1.0/24
#                                                           └── node-N 10.99.1.N, pods 10.244.N.0/24

# in_own_network PART succeeds once unshare has created the part's namespaces.
in_own_network() { [ "$(readlink "/proc/$(pid_of "$1")/ns/net")" != "$(readlink /proc/self/ns/net)" ]; }

# start_worker NODE boots the node, unless it is running.
start_worker() {
  ! pid_of "$1" >/dev/null || return 0
  local n=${1#node-}
  wait_for 60 "the old cgroups of $1" remove_cgroups "$1"
  if ! in_node ip link show nodes >/dev/null 2>&1; then
    # Without a fixed address, the bridge would change its address whenever a node leaves.
    in_node ip link add nodes address 02:00:0a:63:01:fe type bridge
    in_node ip addr add 10.99.1.254/24 dev nodes
    in_node ip link set nodes up
  fi
  in_node ip link delete "$1" 2>/dev/null || true # the kernel frees an old namespace late
  start "$1" unshare --net --mount --pid --fork --kill-child --mount-proc /bin/bash "$here/node.sh" "$1"
  wait_for 60 "the namespaces of $1" in_own_network "$1"
  in_node ip link add "$1" type veth peer name eth0 address "02:00:0a:63:01:0$n" netns "$(pid_of "$1")"
  in_node ip route replace "10.244.$n.0/24" via "10.99.1.$n"
  connect "$1"
}

connect() { in_node ip link set "$1" master nodes up; }

# disconnect NODE drops the node's packets silently. Its processes keep running.
disconnect() { in_node ip link set "$1" nomaster; }

# node_ready NODE PART succeeds if the kubelet that was started last reports the node as ready.
node_ready() {
  local ready
  ready=$(kubectl get node "$1" -o jsonpath='{.status.conditions[?(@.type=="Ready")]}')
  [[ $ready == *'"status":"True"'* ]] && [[ $ready =~ \"lastHeartbeatTime\":\"([^\"]*)\" ]] &&
    ! [[ ${BASH_REMATCH[1]} < $(date -u -r "$state/pid/$2" +%FT%TZ) ]]
}

# make_local_volumes creates the default StorageClass, and 40 volumes on each node. There is no
# provisioner, so a volume serves one PVC.
make_local_volumes() {
  local worker i
  {
    cat <<Y
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
Y
    for worker in $(workers); do
      for i in {1..40}; do
        cat <<Y
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $worker-$i}
spec:
  storageClassName: local
  accessModes: [ReadWriteOnce]
  capacity: {storage: 100Gi}
  hostPath: {path: /tmp/hostpath_pv/$i, type: DirectoryOrCreate}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$worker]}]}]}}
Y
      done
    done
  } | kubectl apply --server-side -f - >/dev/null
}
