# A step cannot write another step's state.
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
        true
    - name: b
      image: busybox
      script: |
        for f in run/0/out run/2/out steps/step-a/exitCode steps/2/results/r steps/new scripts/new bin/new; do
          touch /tekton/$f 2>/dev/null && echo "wrote $f" || echo "denied $f"
        done
    - name: c
      image: busybox
      script: |
        true
