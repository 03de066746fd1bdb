# a root step with umask 077 writes a step result; a non-root step has it in env but has a fallback
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: gen
      image: busybox
      script: |
        umask 077
        printf one > $(step.results.x.path)
      results:
      - name: x
    - name: use
      image: busybox
      script: |
        echo "[$X]"
      env:
      - name: X
        value: $(steps.gen.results.x)
      securityContext:
        runAsUser: 1000
