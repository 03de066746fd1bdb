# Up to three attempts, which share files through a PVC.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: retries-
spec:
  retries: 2
  timeout: 1m
  workspaces:
  - name: state
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Mi}}
  taskSpec:
    workspaces:
    - name: state
    steps:
    - name: flaky
      image: busybox
      script: |
        echo "attempt $(context.task.retry-count)" >> $(workspaces.state.path)/log
        cat $(workspaces.state.path)/log
        test "$(wc -l < $(workspaces.state.path)/log)" -ge 2
