# sidecarSpecs override a sidecar, which gets the whole default request.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 40m, memory: 100Mi}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  sidecarSpecs:
  - name: s
    computeResources:
      requests: {cpu: 15m}
  taskSpec:
    sidecars:
    - name: s
      computeResources:
        requests: {cpu: 10m}
      image: busybox
      script: sleep 60
    steps:
    - env:
      - name: CPU
        valueFrom:
          resourceFieldRef: {resource: requests.cpu, divisor: 1m, containerName: sidecar-s}
      - name: MEMORY
        valueFrom:
          resourceFieldRef: {resource: requests.memory, divisor: 1Ki, containerName: sidecar-s}
      image: busybox
      script: echo $CPU $MEMORY
