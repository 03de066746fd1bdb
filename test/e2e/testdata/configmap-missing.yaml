# expect: Succeeded=False reason=CreateContainerConfigError message="no-such-configmap"
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: configmap-missing-}
spec:
  taskSpec:
    steps:
    - name: s
      image: busybox
      command: ["true"]
      envFrom: [{configMapRef: {name: no-such-configmap}}]
