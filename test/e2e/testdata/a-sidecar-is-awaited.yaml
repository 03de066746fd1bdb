# The step waits for the readiness probe; the sidecar's script ends and is not run
# again; the step sees what both left.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: a-sidecar-is-awaited-}
spec:
  workspaces: [{name: shared, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: shared}]
    sidecars:
    - name: once
      image: busybox
      script: echo once >> $(workspaces.shared.path)/once
    - name: slow
      image: busybox
      command: [sleep, infinity]
      readinessProbe: {exec: {command: [sh, -c, "sleep 2; touch $(workspaces.shared.path)/ready"]}, timeoutSeconds: 5}
    steps:
    - name: sees
      image: busybox
      script: |
        cat $(workspaces.shared.path)/ready
        sleep 3
        [ "$(cat $(workspaces.shared.path)/once)" = once ]
