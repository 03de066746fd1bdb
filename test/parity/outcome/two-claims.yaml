# A pipeline task mounts two PVCs.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces:
  - {name: v, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}
  - {name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}
  pipelineSpec:
    workspaces: [{name: v}, {name: w}]
    tasks:
    - name: a
      workspaces: [{name: v}, {name: w}]
      taskSpec:
        workspaces: [{name: v}, {name: w}]
        steps:
        - {name: s, image: busybox, script: 'echo ok'}
    finally:
    - name: report
      params: [{name: s, value: "$(tasks.a.status) $(tasks.a.reason) $(tasks.status)"}]
      taskSpec:
        params: [{name: s}]
        steps:
        - {name: s, image: busybox, script: 'echo "$(params.s)"'}
