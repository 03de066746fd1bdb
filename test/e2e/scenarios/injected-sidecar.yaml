# Needs injected-sidecar.setup.yaml.
# waits: right is Succeeded (the first step waits until the injected container is ready).
# cut: right is the result, or a failure that names it.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: waits, namespace: spec-mesh}
spec:
  taskSpec: {steps: [{name: a, image: busybox, script: test -e /workspace/up}]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: cut, namespace: spec-mesh}
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - {name: a, image: busybox, script: "true"}
    - {name: b, image: busybox, script: "true"}
    - {name: c, image: busybox, script: "printf %03400d 1 > $(results.r.path)"}
