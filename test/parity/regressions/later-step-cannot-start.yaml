# The second step lacks its Secret. Right (Tekton): the first never runs, and the PipelineRun succeeds.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: half-done}
spec:
  workspaces:
  - name: w
    volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
  pipelineSpec:
    workspaces: [{name: w}]
    tasks:
    - name: deploy
      onError: continue
      workspaces: [{name: w}]
      taskSpec:
        workspaces: [{name: w}]
        steps:
        - {name: take-down, image: busybox, script: "touch $(workspaces.w.path)/down"}
        - {name: bring-up, image: busybox, script: "rm $(workspaces.w.path)/down", envFrom: [{secretRef: {name: absent}}]}
    finally:
    - name: check
      workspaces: [{name: w}]
      taskSpec:
        workspaces: [{name: w}]
        steps: [{name: a, image: busybox, script: "test ! -e $(workspaces.w.path)/down"}]
