# A param value may name a step result and its path.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  params:
  - {name: out, value: $(step.results.r.path)}
  - {name: got, value: $(steps.a.results.r)}
  taskSpec:
    steps:
    - name: a
      results:
      - {name: r}
      image: busybox
      script: printf hi > $(params.out)
    - image: busybox
      command: [echo]
      args: [$(params.got)]
