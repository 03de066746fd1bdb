# A TaskRun without a PipelineRun binds two PVCs.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces:
  - {name: v, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}
  - {name: w, persistentVolumeClaim: {claimName: other}}
  taskSpec:
    steps:
    - {name: s, image: busybox, script: 'echo ok'}
