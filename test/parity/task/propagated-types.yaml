# An embedded task uses undeclared params of every type.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: s, value: s}
  - name: a
    value: [x, z]
  - name: o
    value: {k: v}
  taskSpec:
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.s), '$(params.a[*])', $(params.o.k), '$(params[''s''])', $(inputs.params.s)]
