apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: broken-sidecar}
spec:
  taskSpec:
    sidecars: [{name: broken, restartPolicy: Always, image: busybox, command: [sh, -c, "exit 3"], startupProbe: {exec: {command: ["false"]}}}]
    steps: [{name: s, image: busybox, command: ["true"]}]
