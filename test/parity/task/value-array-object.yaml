# Variables in array elements and object keys are expanded.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  workspaces:
  - name: w
    emptyDir: {}
  params:
  - name: a
    value: [$(results.r.path), $(context.taskRun.name)]
  taskSpec:
    results:
    - {name: r}
    params:
    - name: a
      default: []
      type: array
    - name: o
      default: {k: $(workspaces.w.path)/k}
      type: object
      properties:
        k: {type: string}
    steps:
    - image: busybox
      command: [echo]
      args: ['$(params.a[*])', '$(params.a[1])', $(params.o.k)]
