# A skipped step has exit code 0 and an empty results directory.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      when: [{input: a, operator: in, values: [b]}]
      script: |
        false
    - name: b
      image: busybox
      script: |
        cat $(steps.step-a.exitCode.path)
        ls /tekton/steps/step-a/results
