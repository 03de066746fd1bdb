# a PipelineRun gives one key of an object param; the other comes from the default
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: p
spec:
  params:
  - name: o
    type: object
    properties:
      a:
        type: string
      b:
        type: string
    default:
      a: da
      b: db
  tasks:
  - name: t
    params:
    - name: x
      value: $(params.o.a)
    - name: "y"
      value: $(params.o.b)
    taskSpec:
      params:
      - name: x
      - name: "y"
      steps:
      - name: s
        image: busybox
        command:
        - printf
        - <%s>\n
        args:
        - $(params.x)
        - $(params.y)
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
spec:
  pipelineRef:
    name: p
  params:
  - name: o
    value:
      a: ra
