# Object keys passed to a StepAction are merged over its default's.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: action}
spec:
  params:
  - name: o
    default: {a: one, b: two}
    type: object
    properties:
      a: {type: string}
      b: {type: string}
  - name: l
    default: [d]
    type: array
  image: busybox
  command: [echo]
  args: [$(params.o.a), $(params.o.b), '$(params.l[*])']
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - name: t
    value: {b: given}
  - name: u
    value: [p, q]
  taskSpec:
    steps:
    - name: use
      ref: {name: action}
      params:
      - {name: o, value: '$(params.t[*])'}
      - name: l
        value: [x, '$(params.u[*])']
