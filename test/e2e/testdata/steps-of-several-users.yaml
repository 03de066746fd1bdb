# Steps of different users in one pod; results of each are recorded.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: steps-of-several-users-}
spec:
  taskSpec:
    results: [{name: root}, {name: user}]
    steps:
    - {name: as-root, image: busybox, script: "id -u | tee $(results.root.path)"}
    - name: as-user
      image: busybox
      securityContext: {runAsUser: 1001, runAsGroup: 1001, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      script: |
        [ "$(id -u)" = 1001 ]
        id -u >$(results.user.path)
    - {name: again-root, image: busybox, script: "[ $(cat $(results.user.path)) = 1001 ]"}
