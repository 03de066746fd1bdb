# No command line in the container holds the script.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      script: |
        # needle
        cat /proc/[0-9]*/cmdline 2>/dev/null | tr "\0" " " | grep -c "[n]eedle" || true
        dirname $0
