# timeouts.finally expires.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  timeouts: {pipeline: 10m, finally: 8s}
  pipelineSpec:
    tasks:
    - name: a
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    finally:
    - name: f
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'sleep 300'}
