# Variables in a param value are expanded in stepTemplate.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    params:
    - {name: a, default: $(workspaces.w.path)/sub}
    stepTemplate:
      env:
      - {name: A, value: $(params.a)}
      workingDir: $(params.a)
    steps:
    - {image: busybox, script: echo $A; pwd}
