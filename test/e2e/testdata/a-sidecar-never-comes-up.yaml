# expect: Succeeded=False reason=SidecarFailed message="exited with code 3"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-sidecar-never-comes-up-}
spec:
  taskSpec:
    sidecars: [{name: broken, restartPolicy: Always, image: busybox, command: [sh, -c, "exit 3"], startupProbe: {exec: {command: ["false"]}}}]
    steps: [{name: s, image: busybox, command: ["true"]}]
