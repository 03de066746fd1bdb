# A step's object result overrides a StepAction's default.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - name: o
    default: {k: default}
    type: object
    properties:
      k: {type: string}
  image: busybox
  command: [echo]
  args: [$(params.o.k)]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - name: a
      results:
      - name: r
        type: object
        properties:
          k: {type: string}
      image: busybox
      script: printf '{"k":"result"}' > $(step.results.r.path)
    - name: use
      ref: {name: action}
      params:
      - {name: o, value: '$(steps.a.results.r[*])'}
