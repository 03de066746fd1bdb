# expect: Succeeded=False reason=TaskRunTimeout message="failed to finish within"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: attempts-are-used-up-}
spec:
  retries: 1
  timeout: 5s
  taskSpec:
    steps: [{name: s, image: busybox, script: "trap 'exit 1' TERM; sleep 60 & wait"}]
