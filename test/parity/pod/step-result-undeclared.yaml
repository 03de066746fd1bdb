# A later step can use a step result that is not declared.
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
        printf x > /tekton/steps/step-a/results/r
    - name: show
      image: busybox
      args: ["$(steps.a.results.r)"]
      script: |
        printf "<%s>\n" "$@"
