# a step without credentials writes to /tekton/creds from a script in its workspace
# Right: /tekton/creds is writable in every step; b prints ok
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox:1
      script: printf "mkdir /tekton/%s/.docker && echo ok" creds > /workspace/login.sh
    - name: b
      image: busybox:1
      securityContext:
        runAsUser: 1000
      script: sh /workspace/login.sh
