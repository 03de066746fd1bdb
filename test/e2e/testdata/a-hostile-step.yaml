# expect: Succeeded=False reason=StepFailed message="result \"credential\" cannot be read"
# A step leaves for the next one, which runs as root and has secrets, links, pipes,
# devices and files without end where results are expected.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-hostile-step-}
spec:
  taskSpec:
    results: [{name: credential}, {name: pipe}, {name: zero}, {name: sparse}, {name: honest}]
    steps:
    - name: hostile
      image: busybox
      script: |
        cd /tekton/results
        ln -s /var/run/secrets/kubernetes.io/serviceaccount/token credential
        mkfifo pipe
        mknod zero c 1 5 || ln -s /dev/zero zero
        echo '[{"key":"ExitCode","value":"0","type":3},{"key":"undeclared","value":"x","type":1}]' > /tekton/termination
    - name: honest
      image: busybox
      script: printf fine > $(results.honest.path)
