# A run has the hermetic annotation while enable-api-fields is beta. Tekton ignores it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r, annotations: {experimental.tekton.dev/execution-mode: hermetic}}
spec:
  taskSpec:
    steps: [{name: s, image: busybox, script: "grep -c eth0 /proc/net/dev"}]
