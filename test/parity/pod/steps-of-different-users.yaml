# Steps that run as different users share results and exit codes.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r}]
    steps:
    - name: a
      image: busybox
      results: [{name: r}]
      securityContext: {runAsUser: 1001}
      script: |
        printf x > $(step.results.r.path)
        printf y > $(results.r.path)
    - name: b
      image: busybox
      args: ["$(steps.a.results.r)"]
      securityContext: {runAsUser: 1002, readOnlyRootFilesystem: true}
      script: |
        echo $1
        cat /tekton/steps/0/exitCode
