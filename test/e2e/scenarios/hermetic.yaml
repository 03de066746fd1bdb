# Steps of a hermetic run have no network device, whichever user they run as.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: hermetic
  annotations: {experimental.tekton.dev/execution-mode: hermetic}
spec:
  taskSpec:
    steps:
    - image: busybox
      securityContext: {capabilities: {add: [SETFCAP]}} # CRI-O does not grant this by default
      env: [{name: TEKTON_HERMETIC, value: "0"}]
      script: grep lo /proc/net/dev && ! grep eth0 /proc/net/dev && touch /workspace/f && chown 1000 /workspace/f
    - image: busybox
      securityContext: {runAsUser: 1000}
      script: test "$(id -u)" = 1000 && ! grep eth0 /proc/net/dev
