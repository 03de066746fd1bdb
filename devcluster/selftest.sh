#!/bin/bash
# Tests the behaviour that README.md describes, on two temporary clusters that use PORT (17443) and the next port.
# Prints each check with its duration, and exits with 1 if any fails.
set -euo pipefail
export NAME=selftest
source "$(dirname "$0")/lib.sh"

PORT=${PORT:-17443}
work=$(mktemp -d)
failures=0

# check TEXT COMMAND... runs the command and prints its outcome and duration.
check() {
  local text=$1 from=$EPOCHREALTIME us verdict=ok
  shift
  "$@" >"$work/output" 2>&1 || verdict=FAIL
  us=$((${EPOCHREALTIME/./} - ${from/./}))
  printf '%-4s %6d ms  %s\n' "$verdict" $((us / 1000)) "$text"
  [ "$verdict" = ok ] || {
    sed 's/^/     | /' "$work/output"
    failures=$((failures + 1))
  }
}

clean_up() {
  NAME=selftest "$here/down.sh" >/dev/null 2>&1 || true
  NAME=selftest-b "$here/down.sh" >/dev/null 2>&1 || true
  rm -rf "$work"
}

k() { KUBECACHEDIR=$work/kubectl "$bin/kubectl" --kubeconfig "$state/kubeconfig" "$@"; }

# until_true COMMAND... retries the command for 30 s.
until_true() { wait_for 30 "$*" "$@"; }

# --- startup and status

comes_up() { PORT=$PORT "$here/up.sh"; }
is_found() { comes_up | grep -q 'already running'; }
reports_status() { "$here/status.sh" && ! NAME=selftest-none "$here/status.sh"; }
refuses_other_settings() { ! MAX_PODS=5 "$here/up.sh" && "$here/status.sh"; }
versions() { k version | grep 'Server Version: v1.37' && k get nodes -o wide | grep 'containerd://2\.4'; }

# --- pods

pod() { # NAME COMMAND [VOLUME] [MOUNT]
  k apply -f - <<Y
apiVersion: v1
kind: Pod
metadata: {name: $1}
spec:
  restartPolicy: Never
  containers:
  - {name: main, image: busybox, command: [sh, -c, "$2"], volumeMounts: [${4:-}]}
  volumes: [${3:-}]
Y
}
succeeded() { k wait --for=jsonpath='{.status.phase}'=Succeeded "pod/$1" --timeout=30s; }
log_is() { [ "$(k logs "$1")" = "$2" ] || { k logs "$1" && return 1; }; }

pod_succeeds() { pod one 'echo hello' && succeeded one && log_is one hello; }
bash_is_there() { pod bash "bash -c '[[ x == x ]] && echo yes'" && succeeded bash && log_is bash yes; }

pvc_binds() {
  k apply -f - <<'Y'
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
Y
  local volume='{name: data, persistentVolumeClaim: {claimName: data}}' mount='{name: data, mountPath: /data}'
  pod writes 'echo kept >/data/file' "$volume" "$mount" && succeeded writes &&
    pod reads 'cat /data/file' "$volume" "$mount" && succeeded reads && log_is reads kept
}

no_such_image() {
  k run missing --image=example.com/no-such:1 --restart=Never
  until_true waits_for_image
}
waits_for_image() { k get pod missing -o jsonpath='{.status.containerStatuses[0].state.waiting.reason}' | grep -E 'ErrImagePull|ImagePullBackOff'; }

restarts_fast() {
  k run crashes --image=busybox -- sh -c 'exit 1'
  wait_for 15 'three restarts' restarted_thrice
}
restarted_thrice() { [ "$(k get pod crashes -o jsonpath='{.status.containerStatuses[0].restartCount}')" -ge 3 ]; }

exec_works() {
  k run stays --image=busybox --restart=Never -- sleep 600
  k wait --for=condition=Ready pod/stays --timeout=30s
  k exec stays -- cat /etc/os-release | grep devcluster
}
pod_reaches_api() { # uses the in-cluster address and ServiceAccount
  pod asks '/tools/kubectl version' "{name: tools, hostPath: {path: '$bin'}}" '{name: tools, mountPath: /tools}'
  succeeded asks && k logs asks | grep 'Server Version'
}
pod_reaches_registry() { k exec stays -- wget -qO- http://10.99.0.1:5000/v2/any/name/manifests/1 | grep sha256; }

# --- loaded images

# write_layout DIR TEXT writes an OCI layout for two platforms. Each image has one file, /text, that contains TEXT.
write_layout() {
  rm -rf "$1"
  mkdir -p "$1/blobs/sha256" "$1/root"
  echo "$2" >"$1/root/text"
  tar -C "$1/root" -cf "$1/layer" text
  local layer arch manifests=()
  layer=$(blob "$1" application/vnd.oci.image.layer.v1.tar <"$1/layer")
  for arch in amd64 arm64; do
    local config manifest
    config=$(printf '{"os":"linux","architecture":"%s","config":{},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
      "$arch" "$(sha256sum <"$1/layer" | cut -d' ' -f1)" | blob "$1" application/vnd.oci.image.config.v1+json)
    manifest=$(printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":%s,"layers":[%s]}' \
      "$config" "$layer" | blob "$1" application/vnd.oci.image.manifest.v1+json)
    manifests+=("${manifest%\}},\"platform\":{\"os\":\"linux\",\"architecture\":\"$arch\"}}")
  done
  printf '{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[%s,%s]}' "${manifests[@]}" |
    blob "$1" application/vnd.oci.image.index.v1+json >"$1/index"
  printf '{"schemaVersion":2,"manifests":[%s]}' "$(cat "$1/index")" >"$1/index.json"
  echo '{"imageLayoutVersion":"1.0.0"}' >"$1/oci-layout"
  rm -r "$1/root" "$1/layer" "$1/index"
}
# blob DIR TYPE stores standard input and prints its descriptor.
blob() {
  local digest
  cat >"$1/next"
  digest=$(sha256sum <"$1/next" | cut -d' ' -f1)
  printf '{"mediaType":"%s","digest":"sha256:%s","size":%d}' "$2" "$digest" "$(stat -c %s "$1/next")"
  mv "$1/next" "$1/blobs/sha256/$digest"
}

# reads_image POD REFERENCE TEXT mounts the image as a volume and checks that /text contains TEXT.
reads_image() {
  pod "$1" 'cat /image/text' "{name: image, image: {reference: '$2', pullPolicy: Always}}" '{name: image, mountPath: /image}'
  succeeded "$1" && log_is "$1" "$3"
}
loaded_image() {
  write_layout "$work/layout" first
  first=$("$here/load-image.sh" "$work/layout" localhost/own:1)
  reads_image own-first localhost/own:1 first
}
changed_image() {
  write_layout "$work/layout" second
  "$here/load-image.sh" "$work/layout" localhost/own:1
  reads_image own-second localhost/own:1 second
}
image_by_digest() { [[ $first == localhost/own@sha256:* ]] && reads_image own-digest "$first" first; }

# --- audit log

audited() {
  k get configmaps -n default
  wait_for 5 'the audit log' grep -q '"verb":"list".*"username":"admin".*"resource":"configmaps"' "$state/log/audit.log"
}
own_parts_are_left_out() { ! grep -q '"username":"system:\(apiserver\|node:\|kube-\|serviceaccount:kube-system:\)' "$state/log/audit.log"; }

# --- recovery

restarts_api_server() {
  kill -KILL "$(pid_of kube-apiserver)"
  until_true gone kube-apiserver
  expect_status 2 && comes_up && k get pod stays | grep Running
}
restarts_node() {
  kill -KILL "$(pid_of node)"
  until_true gone node
  expect_status 2 && comes_up && pod after-node 'echo back' && succeeded after-node && log_is after-node back
}
expect_status() {
  local status=0
  "$here/status.sh" || status=$?
  [ "$status" = "$1" ]
}
keeps_objects() { KEEP=1 "$here/down.sh" && expect_status 1 && comes_up && k get pvc data | grep Bound; }

# --- two clusters

second_comes_up() { NAME=selftest-b PORT=$((PORT + 1)) FEATURE_GATES=InPlacePodVerticalScalingExclusiveCPUs=true AUDIT=0 "$here/up.sh"; }
# shellcheck disable=SC2030,SC2031 # the variables are meant to be local to the subshell
in_second() { (export NAME=selftest-b && state=$STATE/selftest-b && "$@"); }
second_has_gates() { in_second k get --raw /metrics | grep 'kubernetes_feature_enabled{name="InPlacePodVerticalScalingExclusiveCPUs".* 1$'; }
second_has_no_audit() { [ ! -e "$STATE/selftest-b/log/audit.log" ]; }
clusters_are_isolated() { ! in_second k get pod stays && k get pod stays; }
second_stops() { in_second "$here/down.sh" && "$here/status.sh" && [ ! -e "$STATE/selftest-b" ]; }
port_is_taken() { ! NAME=selftest-b PORT=$PORT "$here/up.sh"; }

# --- cleanup

only_loopback() { ! ss -ltnH | grep -v '127\.0\.0\.1:' | grep -E ":($PORT|5000|2379|2380|10250|6443) "; }
switches() { (cd /proc/sys && head -n1 vm/overcommit_memory vm/panic_on_oom kernel/panic kernel/panic_on_oops); }
# directories lists the components' default directories that exist on the host.
directories() {
  ls -d /opt/containerd /run/containerd /tmp/hostpath_pv /usr/libexec/kubernetes /var/lib/cni /var/lib/containerd \
    /var/lib/etcd /var/lib/kubelet /var/log/containers /var/log/pods /var/run/kubernetes 2>/dev/null || true
}
processes() { readlink /proc/[0-9]*/ns/net | grep -cxF "$1" || true; }
no_process() { [ "$(processes "$network")" = 0 ] || { readlink /proc/[0-9]*/ns/net && return 1; }; }
no_mount() { ! grep "$STATE/selftest" /proc/[0-9]*/mountinfo; }
no_cgroup() { ! find /sys/fs/cgroup -name "$cgroup*" | grep .; }
# shellcheck disable=SC2031
no_folder() { [ ! -e "$state" ]; }
no_port() { ! (exec 3<>"/dev/tcp/127.0.0.1/$PORT"); }
same_switches() { switches | diff "$work/switches" -; }
same_directories() { directories | diff "$work/directories" -; }

need_root
"$here/install.sh"
"$here/build.sh"
clean_up && mkdir -p "$work"
trap clean_up EXIT
switches >"$work/switches"
directories >"$work/directories"

check 'a cluster comes up' comes_up
[ "$failures" = 0 ] || exit 1 # every other check needs the cluster
check 'up detects a running cluster' is_found
check 'status distinguishes running and stopped clusters' reports_status
check 'up rejects different settings for a cluster that exists' refuses_other_settings
check 'the cluster runs Kubernetes 1.37 with containerd 2.4' versions
check 'the cluster listens only on loopback' only_loopback
check 'a pod runs to Succeeded (its first pull included)' pod_succeeds
check 'a pod has bash' bash_is_there
check 'a PVC is bound, and keeps what a pod wrote' pvc_binds
check 'an image that does not exist gives ErrImagePull' no_such_image
check 'a container that fails is restarted three times within 15 s' restarts_fast
check 'exec reaches a pod' exec_works
check 'a pod reaches the API server' pod_reaches_api
check 'a pod reaches the registry' pod_reaches_registry
check 'a multi-arch image of an OCI layout can be mounted as a volume' loaded_image
check 'a reloaded tag resolves to the new image' changed_image
check 'the previous image is still available by digest' image_by_digest
check 'the audit log records requests by admin' audited
check 'the audit log omits requests by cluster components' own_parts_are_left_out
check 'a second cluster does not take a port in use' port_is_taken
check 'a second cluster starts while the first is running' second_comes_up
check 'feature gates are passed on' second_has_gates
check 'AUDIT=0 writes no audit log' second_has_no_audit
check 'a pod in the second cluster runs to Succeeded' in_second pod_succeeds
check 'the clusters share no objects' clusters_are_isolated
check 'stopping the second cluster leaves the first running' second_stops
check 'up restarts a killed API server' restarts_api_server
check 'up restarts a killed node' restarts_node
check 'KEEP=1 keeps the objects' keeps_objects
network=$(readlink "/proc/$(pid_of node)/ns/net")
[ "$(processes "$network")" -gt 0 ] || die "this test cannot see the processes of the node"
check 'the cluster goes down' "$here/down.sh"
check 'no process is left' no_process
check 'no mount is left' no_mount
check 'no cgroup is left' no_cgroup
check 'no state directory is left' no_folder
check 'the port is closed' no_port
check 'no directory is left elsewhere' same_directories
check "the sysctls are restored" same_switches

if [ "$failures" -gt 0 ]; then
  say "$failures checks failed"
  exit 1
fi
say "all checks passed"
