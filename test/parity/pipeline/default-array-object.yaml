# Array and object defaults refer to a string param.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    params:
    - {name: a, default: base}
    - {name: l, type: array, default: [$(params.a)-0, $(context.pipelineRun.name)]}
    - {name: o, type: object, properties: {k: {type: string}}, default: {k: $(params.a)-k}}
    tasks:
    - {name: t, taskSpec: {steps: [{name: s, image: busybox, command: [echo], args: ["$(params.l[*])", "$(params.l[1])", "$(params.o.k)"]}]}}
