# stepSpecs are merged over a step's resources.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  stepSpecs:
  - name: a
    computeResources:
      requests: {cpu: 20m}
  taskSpec:
    stepTemplate:
      env:
      - name: CPU
        valueFrom:
          resourceFieldRef: {resource: requests.cpu, divisor: 1m}
      - name: MEMORY
        valueFrom:
          resourceFieldRef: {resource: requests.memory, divisor: 1Ki}
    steps:
    - name: a
      computeResources:
        requests: {cpu: 10m, memory: 32Mi}
      image: busybox
      script: echo $CPU $MEMORY
    - {name: b, image: busybox, script: echo $CPU $MEMORY}
