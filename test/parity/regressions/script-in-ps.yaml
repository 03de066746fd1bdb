# pgrep -f in a script does not find the step's own entrypoint
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - image: busybox
      script: |
        if ps -o pid,args | grep "[m]ade-up-server"; then exit 1; fi
        echo would start made-up-server
