#!/bin/bash
# Starts a Kubernetes cluster on this machine's loopback interface. If the cluster
# exists, only the components that are not running are started.
#
#   NAME=dev            the cluster's name; clusters with different names can run at the same time
#   PORT=6443           its API server's port on 127.0.0.1
#   BINARIES=compiled   packaged: an older Kubernetes, see packages.sh; auto: packaged if possible
#   FEATURE_GATES=      A=true,B=false for every component
#   APISERVER_ARGS=     further arguments of kube-apiserver, separated by spaces
#   KUBELET=fast        default: without the settings that speed tests up
#   RUNTIME=containerd  crio or docker: with the programs in the directory RUNTIME_BIN; see README.md
#   OCI_RUNTIME=runc    crun: conda-forge's crun, which starts containers with less CPU time
#   NODES=1             up to 9; see workers.sh
#   MAX_PODS=110        each node's pod limit
#   THREADS=            the GOMAXPROCS of every component; 1 saves CPU time on a machine that is busy anyway
#   AUDIT=1             0 writes no log/audit.log
set -euo pipefail
source "$(dirname "$0")/lib.sh"
source "$here/pki.sh"
source "$here/machine.sh"
source "$here/workers.sh"

trap 'exit 130' INT # exit even if the current command ignores SIGINT
settings=(PORT FEATURE_GATES APISERVER_ARGS MAX_PODS AUDIT BINARIES KUBELET NODES OCI_RUNTIME RUNTIME RUNTIME_BIN)
PORT=${PORT:-} FEATURE_GATES=${FEATURE_GATES:-} APISERVER_ARGS=${APISERVER_ARGS:-} MAX_PODS=${MAX_PODS:-} AUDIT=${AUDIT:-}
RUNTIME_BIN=${RUNTIME_BIN:+$(realpath -m "$RUNTIME_BIN")}

# load_settings applies the defaults for a new cluster. For an existing one, it loads the saved settings and rejects changes.
load_settings() {
  local setting value asked
  if ! [ -e "$state/settings" ]; then
    PORT=${PORT:-6443} MAX_PODS=${MAX_PODS:-110} AUDIT=${AUDIT:-1} KUBELET=${KUBELET:-fast}
    [[ $KUBELET =~ ^(fast|default)$ ]] || die "KUBELET must be fast or default, not $KUBELET"
    [[ ${OCI_RUNTIME:=runc} =~ ^(runc|crun)$ ]] || die "OCI_RUNTIME must be runc or crun, not $OCI_RUNTIME"
    [[ ${NODES:=1} =~ ^[1-9]$ ]] || die "NODES must be a number from 1 to 9, not $NODES"
    check_runtime
    return 0
  fi
  while IFS='=' read -r setting value; do
    asked=${!setting:-}
    [ -z "$asked" ] || [ "$asked" = "$value" ] || [ "$setting=$asked" = BINARIES=auto ] ||
      die "the cluster was created with $setting=$value, not $asked: run down.sh first, or choose another NAME"
    printf -v "$setting" %s "$value"
  done < <(saved_settings)
}

# check_runtime checks RUNTIME, and that RUNTIME_BIN has its programs.
check_runtime() {
  local programs program
  case ${RUNTIME:=containerd} in
    containerd)
      [ -z "$RUNTIME_BIN" ] || die "RUNTIME_BIN needs RUNTIME=crio or RUNTIME=docker"
      return 0
      ;;
    crio) programs=(crio pinns conmon) ;;
    docker) programs=(cri-dockerd dockerd docker-init containerd containerd-shim-runc-v2) ;;
    *) die "RUNTIME must be containerd, crio or docker, not $RUNTIME" ;;
  esac
  [ "$NODES" = 1 ] || die "RUNTIME=$RUNTIME supports only NODES=1"
  [ -n "$RUNTIME_BIN" ] || die "RUNTIME=$RUNTIME needs RUNTIME_BIN, a directory with these programs: ${programs[*]}"
  case $RUNTIME_BIN/ in /opt/* | /run/* | /var/lib/* | /var/log/*) die "the node hides $RUNTIME_BIN; move RUNTIME_BIN out of /opt, /run and /var" ;; esac
  for program in "${programs[@]}"; do
    [ -x "$RUNTIME_BIN/$program" ] || die "$RUNTIME_BIN has no program $program; RUNTIME=$RUNTIME needs these: ${programs[*]}"
  done
}

# saved_settings adds the settings that older clusters lack.
saved_settings() {
  cat "$state/settings"
  is_packaged || echo BINARIES=compiled
  grep -q ^KUBELET= "$state/settings" || echo KUBELET=fast
  grep -q ^NODES= "$state/settings" || echo NODES=1
  grep -q ^OCI_RUNTIME= "$state/settings" || echo OCI_RUNTIME=runc
  grep -q ^RUNTIME= "$state/settings" || echo RUNTIME=containerd
}

get_binaries() {
  [ "$OCI_RUNTIME" = runc ] || "$here/packages.sh" crun
  case ${BINARIES:=compiled} in
    compiled) "$here/build.sh" ;;
    packaged) "$here/packages.sh" ;;
    auto)
      BINARIES=packaged
      "$here/packages.sh" && return 0
      say "packaged binaries are unavailable; compiling Kubernetes instead"
      BINARIES=compiled
      "$here/build.sh"
      ;;
    *) die "BINARIES must be compiled, packaged or auto, not $BINARIES" ;;
  esac
}

keep_settings() {
  local setting
  for setting in "${settings[@]}"; do echo "$setting=${!setting}"; done >"$state/settings"
}

running() { "$here/status.sh" >/dev/null 2>&1; }

free_port() {
  pid_of relay >/dev/null || ! (exec 3<>"/dev/tcp/127.0.0.1/$PORT") 2>/dev/null ||
    die "port $PORT of 127.0.0.1 is in use; choose another with PORT="
}

# start_in_node NAME COMMAND... starts a control plane component in the node's network, so
# that the API server reaches pods and Services.
start_in_node() {
  local name=$1
  shift
  start "$name" nsenter --net="/proc/$(pid_of node)/ns/net" "$@"
}

# node_has_addresses succeeds once node.sh has added its last address. Until then, etcd cannot listen.
node_has_addresses() { in_own_network node && [ -n "$(in_node ip -o address show to 10.96.0.1)" ]; }

start_node() {
  # Running components would stay in the old node's namespaces, so restart them with the node.
  pid_of node >/dev/null || stop_all
  machine_join
  start node unshare --net --mount --pid --fork --kill-child --mount-proc /bin/bash "$here/node.sh"
  machine_note
  wait_for 60 "the node's network" node_has_addresses
  start relay "$bin/relay" -listen "127.0.0.1:$PORT" -to 127.0.0.1:6443 -netns "/proc/$(pid_of node)/ns/net"
}

start_etcd() {
  local optional=()
  # The API server cannot request progress from etcd 3.4.16. Without these notifications the cache of a
  # quiet kind lags, and a watch from a recent version fails with "Too large resource version".
  ! is_packaged || optional+=(--experimental-watch-progress-notify-interval=1s)
  # The cluster is disposable, so etcd skips fsync.
  start_in_node etcd "$bin/etcd" --name=e --data-dir="$state/etcd" --unsafe-no-fsync --log-level=warn \
    --quota-backend-bytes=4294967296 "${optional[@]}" \
    --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379 \
    --listen-peer-urls=http://127.0.0.1:2380 --initial-advertise-peer-urls=http://127.0.0.1:2380 \
    --initial-cluster=e=http://127.0.0.1:2380
}

# write_audit_policy logs the requests of users and pods, and omits the many requests of Kubernetes' own components.
write_audit_policy() {
  cat >"$state/etc/audit.yaml" <<'Y'
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: None
  users: ["system:apiserver", "system:kube-controller-manager", "system:kube-scheduler"]
- level: None
  userGroups: ["system:nodes", "system:serviceaccounts:kube-system"]
- level: None
  nonResourceURLs: ["/readyz*", "/livez*", "/healthz*", "/version", "/openapi*"]
- level: Metadata
Y
}

start_apiserver() {
  local optional=() address_type=Hostname
  [ "$NODES" = 1 ] || address_type=InternalIP
  if [ "$AUDIT" != 0 ]; then
    write_audit_policy
    optional+=(--audit-policy-file="$state/etc/audit.yaml" --audit-log-path="$state/log/audit.log"
      --audit-log-maxsize=256 --audit-log-maxbackup=1)
  fi
  [ -z "$FEATURE_GATES" ] || optional+=(--feature-gates="$FEATURE_GATES")
  # shellcheck disable=SC2206 # split on spaces
  optional+=($APISERVER_ARGS)
  start_in_node kube-apiserver "$bin/kube-apiserver" --etcd-servers=http://127.0.0.1:2379 \
    --bind-address=127.0.0.1 --secure-port=6443 --advertise-address=10.99.0.1 \
    --tls-cert-file="$pki/apiserver.crt" --tls-private-key-file="$pki/apiserver.key" --client-ca-file="$pki/ca.crt" \
    --token-auth-file="$pki/tokens.csv" --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction \
    --service-account-issuer=https://kubernetes.default.svc \
    --service-account-key-file="$pki/service-account.pub" --service-account-signing-key-file="$pki/service-account.key" \
    --service-cluster-ip-range=10.96.0.0/16 --allow-privileged=true --event-ttl=30m \
    --kubelet-client-certificate="$pki/kubelet-client.crt" --kubelet-client-key="$pki/kubelet-client.key" \
    --kubelet-certificate-authority="$pki/ca.crt" --kubelet-preferred-address-types="$address_type" \
    --enable-aggregator-routing=true --max-requests-inflight=1000 --max-mutating-requests-inflight=500 \
    "${optional[@]}"
}

# The controller manager also joins the node's mount namespace, because its
# provisioner creates the volume directories that the kubelet mounts.
start_controller_manager() {
  local grace=120s # a busy machine must not lose its only node
  [ "$NODES" = 1 ] || grace=50s
  start_in_node kube-controller-manager nsenter --mount="/proc/$(pid_of node)/ns/mnt" "$bin/kube-controller-manager" \
    --kubeconfig="$pki/kube-controller-manager.kubeconfig" --bind-address=127.0.0.1 --leader-elect=false \
    --service-account-private-key-file="$pki/service-account.key" --root-ca-file="$pki/ca.crt" \
    --use-service-account-credentials=true --enable-hostpath-provisioner=true \
    --kube-api-qps=300 --kube-api-burst=600 --concurrent-job-syncs=10 \
    --terminated-pod-gc-threshold=0 --node-monitor-grace-period=$grace --flex-volume-plugin-dir="$state/etc/flexvolume" \
    ${FEATURE_GATES:+--feature-gates="$FEATURE_GATES"}
}

start_scheduler() {
  cat >"$state/etc/scheduler.yaml" <<Y
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: {kubeconfig: "$pki/kube-scheduler.kubeconfig", qps: 500, burst: 1000}
leaderElection: {leaderElect: false}
Y
  start_in_node kube-scheduler "$bin/kube-scheduler" --config="$state/etc/scheduler.yaml" --bind-address=127.0.0.1 \
    ${FEATURE_GATES:+--feature-gates="$FEATURE_GATES"}
}

api_ready() { pid_of kube-apiserver && curl -sf --cacert "$pki/ca.crt" "https://127.0.0.1:$PORT/readyz"; }

# explain prints the end of each started component's log after a failed start.
explain() {
  local part status
  for part in "${parts[@]}"; do
    [ -e "$state/log/$part.log" ] || continue
    if pid_of "$part" >/dev/null; then status="is running"; else status="has exited"; fi
    { echo "--- $part $status:" && tail -n 5 "$state/log/$part.log"; } >&2
  done
}

wait_until_ready() {
  wait_for 300 "the API server" api_ready
  say "API server ready"
  start_controller_manager
  start_scheduler
  wait_for 300 "the default service account" kubectl -n default get serviceaccount default
  local worker
  [ "$NODES" != 1 ] || wait_for 300 "the node" node_ready localhost node
  for worker in $(workers); do wait_for 300 "$worker" node_ready "$worker" "$worker"; done
  wait_for 300 "the scheduler" in_node curl -sfk https://127.0.0.1:10259/readyz
  if [ "$NODES" = 1 ]; then make_storage_class; else make_local_volumes; fi
  say "node ready"
}

# make_storage_class creates the default StorageClass, which gives each PVC a directory on the node.
make_storage_class() {
  kubectl apply -f - >/dev/null <<'Y'
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: hostpath
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: kubernetes.io/host-path
Y
}

main() {
  need_root
  "$here/install.sh"
  mkdir -p "$state"/{etc,log,pid}
  lock "$state/lock"
  load_settings
  get_binaries 9>&-
  if running; then
    say "already running, at https://127.0.0.1:$PORT"
    return 0
  fi
  free_port
  keep_settings
  mapfile -t parts < <(printf '%s\n' "${parts[@]}" $(workers) | awk '!seen[$0]++')
  select_binaries
  make_keys "$PORT"
  [ -z "${THREADS:-}" ] || export GOMAXPROCS=$THREADS
  trap explain EXIT
  start_node
  start_etcd
  start_apiserver
  local worker
  for worker in $(workers); do start_worker "$worker"; done
  wait_until_ready
  trap - EXIT
  say "up, at https://127.0.0.1:$PORT; to use it:  eval \"\$(${here}/env.sh)\""
}

main
