# A result that a sidecar writes before the first step is reported.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    results: [{name: r}]
    sidecars:
    - name: s
      image: busybox
      volumeMounts: [{name: tekton-internal-results, mountPath: /out}]
      readinessProbe: {exec: {command: [test, -e, /never]}, periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 100}
      script: |
        printf x > /out/r
    steps:
    - name: a
      image: busybox
      script: |
        true
