# finally tasks are guarded by the status of a failed task.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'exit 3'}
    finally:
    - name: failed
      when: [{input: $(tasks.a.status), operator: in, values: [Failed]}]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    - name: passed
      when: [{input: $(tasks.status), operator: in, values: [Succeeded]}]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
