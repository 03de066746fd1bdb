# A sidecar mounts tekton-internal-steps and tekton-internal-run-0 to learn how a step ended.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    sidecars:
    - name: watcher
      image: busybox
      volumeMounts: [{name: tekton-internal-steps, mountPath: /tekton/steps}, {name: tekton-internal-run-0, mountPath: /tekton/run/0}]
      script: until test -e /tekton/run/0/out; do sleep 0.2; done; cp /tekton/steps/step-a/exitCode /workspace/w/seen; sleep 600
    steps:
    - {name: a, image: busybox, script: exit 5, onError: continue}
    - {name: b, image: busybox, timeout: 20s, script: "until test -s /workspace/w/seen; do sleep 0.2; done; cat /workspace/w/seen"}
