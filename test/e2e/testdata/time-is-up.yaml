# expect: Succeeded=False reason=TaskRunTimeout message="failed to finish within \"3s\""
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: time-is-up-}
spec:
  timeout: 3s
  taskSpec:
    steps: [{name: s, image: busybox, script: "sleep 60"}]
