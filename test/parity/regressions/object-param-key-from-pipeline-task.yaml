# Right: admitted; the run succeeds (a pipeline task's object param adds a key to the propagated one).
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: object-key}
spec:
  params: [{name: dish, value: {base: rice, side: peas}}]
  pipelineSpec:
    tasks:
    - name: cook
      params: [{name: dish, value: {base: pasta, sauce: pesto}}]
      taskSpec:
        steps:
        - image: busybox
          command: [test]
          args: ["$(params.dish.base)/$(params.dish.side)/$(params.dish.sauce)", "=", pasta/peas/pesto]
