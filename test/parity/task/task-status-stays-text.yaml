# A task's status in an embedded step outside finally stays as text.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - image: busybox
          command: [echo]
          args: [$(tasks.status)]
