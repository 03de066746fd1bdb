# Apply in namespace eco. Right: Succeeded=True, with status.steps[0].provenance.refSource.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: greet}
spec: {image: busybox, script: echo hello}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: remote-step}
spec:
  taskSpec:
    steps:
    - name: s
      ref:
        resolver: cluster
        params: [{name: kind, value: stepaction}, {name: name, value: greet}, {name: namespace, value: eco}]
