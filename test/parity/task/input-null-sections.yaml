# Empty sections, list elements and property declarations.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params: null
  workspaces: null
  podTemplate: null
  taskSpec:
    params:
    - name: o
      properties: {k: null}
      default: {k: v}
    results: null
    stepTemplate: null
    sidecars: null
    steps:
    - env:
      - {name: A, value: null}
      computeResources: null
      image: busybox
      command: [echo]
      args: [a, null, $(params.o.k)]
