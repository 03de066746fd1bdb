# The pod of a task with onError: continue is invalid.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    tasks:
    - name: a
      onError: continue
      taskSpec:
        steps:
        - {name: s, image: busybox, volumeMounts: [{name: absent, mountPath: /v}], script: 'echo ok'}
    - name: b
      runAfter: [a]
      taskSpec:
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.a.status) $(tasks.a.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
