# shellcheck shell=bash
# Runs Docker and cri-dockerd in a node; sourced by node.sh.

source "$here/runtimes/supplied.sh"
runtime_socket=/run/cri-dockerd.sock runtime_name=docker

start_runtime() {
  hide_host_paths
  wrap_oci_runtime
  [ "$OCI_RUNTIME" = runc ] || ln -s "$OCI_RUNTIME" /run/bin/runc
  PATH=/run/bin:$PATH run dockerd "${through_imgserver[@]}" dockerd --host unix:///run/docker.sock --log-level warn \
    --data-root "$node/containerd/docker" --exec-root /run/docker --storage-driver overlay2 \
    --iptables=false --ip6tables=false --ip-masq=false --ip-forward=false --bridge=none --userland-proxy=false \
    --cgroup-parent "/$cgroup/docker" --exec-opt native.cgroupdriver=cgroupfs --oom-score-adjust 0
  wait_for 300 dockerd curl -sf --unix-socket /run/docker.sock http://localhost/_ping
  run cri-dockerd cri-dockerd --docker-endpoint unix:///run/docker.sock --container-runtime-endpoint "unix://$runtime_socket" \
    --pod-infra-container-image localhost/pause:1 --network-plugin cni --cni-conf-dir "$config/cni" --cni-bin-dir /usr/lib/cni \
    --streaming-bind-addr 127.0.0.1 --log-level warn
}
