# timeouts.tasks expires during finally, after the tasks completed.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 10m, tasks: 8s}
  pipelineSpec:
    tasks:
    - name: a
      when: [{input: x, operator: in, values: [z]}]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'sleep 10'}
