# A TaskRun that pauses when its step `check` fails. Needs enable-api-fields: alpha.
# page: test/e2e/walkthroughs/flags/breakpoints.md
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: inspect
spec:
  debug:
    breakpoints:
      onFailure: enabled
  taskSpec:
    steps:
    - name: configure
      image: busybox
      script: echo port=80 > /workspace/app.conf
    - name: check
      image: busybox
      script: grep -q port=8080 /workspace/app.conf
    - name: start
      image: busybox
      script: echo "starting with $(cat /workspace/app.conf)"
