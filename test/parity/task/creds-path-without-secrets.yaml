# credentials.path is writable without any secret.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - securityContext: {runAsUser: 1234}
      image: busybox
      script: touch $(credentials.path)/x; ls -A $(credentials.path)
