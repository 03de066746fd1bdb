# A task fails after a nested Pipeline has run.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: outer
      pipelineSpec:
        tasks:
        - name: inner
          taskSpec:
            steps: [{name: s, image: busybox, command: [echo, ran]}]
    - name: fail
      runAfter: [outer]
      taskSpec:
        steps: [{name: s, image: busybox, script: exit 3}]
