# The part of timeouts.pipeline that timeouts.finally leaves expires during finally.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 10m8s, finally: 10m}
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
