# shellcheck shell=bash
# Functions for the runtimes whose programs the caller supplies in RUNTIME_BIN; sourced by their files.

export PATH=$RUNTIME_BIN:$PATH
kubelet_gates=

# Neither runtime has a mirror for every registry, so imgserver is their HTTPS proxy. It also listens on port 443, because
# a program never uses its proxy for localhost.
imgserver_flags=(-listen-tls 127.0.0.1:443 -ca "$node/pki/ca.crt" -ca-key "$node/pki/ca.key")
through_imgserver=(env -u NO_PROXY -u no_proxy HTTPS_PROXY=http://10.99.0.1:5000 HTTP_PROXY=http://10.99.0.1:5000 "SSL_CERT_FILE=$node/pki/ca.crt")

# hide_host_paths keeps the files that a runtime writes to its default paths off this machine.
hide_host_paths() {
  mkdir -p /run/etc/{upper,work}
  mount -t overlay -o lowerdir=/etc,upperdir=/run/etc/upper,workdir=/run/etc/work overlay /etc
  rm -rf /etc/{containers,crio,docker}
  mount -t tmpfs -o mode=755 tmpfs /var/lib
  mount -t tmpfs -o mode=755 tmpfs /opt
  mkdir /var/lib/{cni,kubelet}
}

# wrap_oci_runtime writes /run/bin/$OCI_RUNTIME, which replaces a container's negative OOM score with 0. The host may forbid
# lowering the score, and only containerd has a setting for that.
wrap_oci_runtime() {
  mkdir -p /run/bin
  cat >"/run/bin/$OCI_RUNTIME" <<Y
#!/bin/sh
previous=
for argument; do
  [ "\$previous" != --bundle ] || $(command -v sed) -i -E 's/("oomScoreAdj": *)-[0-9]+/\\10/' "\$argument/config.json"
  previous=\$argument
done
exec $(command -v "$OCI_RUNTIME") "\$@"
Y
  chmod +x "/run/bin/$OCI_RUNTIME"
}
