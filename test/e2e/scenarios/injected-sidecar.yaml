# Needs injected-sidecar.setup.yaml.
# The run "waits" must succeed: its first step waits until the injected container is ready.
# The run "cut" must either report its result or fail with an error that names the result.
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
