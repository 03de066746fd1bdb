# expect: Succeeded=Unknown reason=Pending message="PersistentVolumeClaim"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-claim-waits-}
spec:
  workspaces:
  - name: w
    volumeClaimTemplate: {spec: {storageClassName: nobody-s, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
  taskSpec:
    workspaces: [{name: w}]
    steps: [{name: s, image: busybox, command: ["true"]}]
