# A default refers to an array element or an object key.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    params:
    - name: a
      default: [p, q]
      type: array
    - name: o
      default: {k: v}
      type: object
      properties:
        k: {type: string}
    - {name: x, default: '$(params.a[1])'}
    - {name: z, default: $(params.o.k)}
    steps:
    - image: busybox
      command: [echo]
      args: [$(params.x), $(params.z)]
