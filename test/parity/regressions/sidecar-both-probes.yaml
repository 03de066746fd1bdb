# steps wait for readiness also where a startupProbe is given
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces:
  - name: w
    emptyDir: {}
  taskSpec:
    sidecars:
    - name: db
      image: busybox
      startupProbe:
        exec:
          command:
          - test
          - -f
          - /tmp/started
        periodSeconds: 1
        failureThreshold: 60
      readinessProbe:
        exec:
          command:
          - test
          - -f
          - /workspace/w/ready
        periodSeconds: 1
      script: |
        touch /tmp/started
        sleep 25
        touch /workspace/w/ready
        sleep 900
    workspaces:
    - name: w
    steps:
    - image: busybox
      script: test -f /workspace/w/ready
