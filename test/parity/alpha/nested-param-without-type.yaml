# An embedded nested Pipeline declares a param without a type.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: outer
      params: [{name: a, value: plain}]
      pipelineSpec:
        params: [{name: a}]
        tasks:
        - name: inner
          taskSpec:
            steps: [{name: s, image: busybox, command: [echo, $(params.a)]}]
