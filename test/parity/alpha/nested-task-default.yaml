# A task in a nested Pipeline has a default for a param that the outer run has too.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: a, value: run}]
  pipelineSpec:
    params: [{name: a}]
    tasks:
    - name: outer
      pipelineSpec:
        tasks:
        - name: inner
          taskSpec:
            params: [{name: a, type: string, default: task}]
            steps: [{name: s, image: busybox, command: [echo, $(params.a)]}]
