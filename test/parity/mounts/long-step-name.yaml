# The variables of a step whose name is too long for a container use the full name.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - name: first-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-long
      image: busybox
      results: [{name: out}]
      onError: continue
      script: printf value >$(step.results.out.path); exit 4
    - name: second
      image: busybox
      env: [{name: OUT, value: $(steps.first-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-long.results.out)}]
      script: echo "$OUT"; cat $(steps.step-first-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-long.exitCode.path)
