# A pipeline param has no enum, and is passed to a task param that has one.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: cfg, value: dev}]
  pipelineSpec:
    params: [{name: cfg}]
    tasks:
    - name: a
      params: [{name: cfg, value: $(params.cfg)}]
      taskSpec:
        params: [{name: cfg, enum: [dev, prod]}]
        steps: [{name: s, image: busybox, command: [echo, $(params.cfg)]}]
