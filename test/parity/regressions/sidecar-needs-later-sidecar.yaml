# the first sidecar is ready only once the second runs (app, then its database)
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces:
  - name: w
    emptyDir: {}
  timeout: 100s
  taskSpec:
    sidecars:
    - name: app
      image: busybox
      readinessProbe:
        exec:
          command:
          - test
          - -f
          - /tmp/up
        periodSeconds: 1
      script: |
        until test -f /workspace/w/db; do sleep 1; done
        touch /tmp/up
        sleep 900
    - name: db
      image: busybox
      script: |
        touch /workspace/w/db
        sleep 900
    workspaces:
    - name: w
    steps:
    - image: busybox
      script: 'true'
