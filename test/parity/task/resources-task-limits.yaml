# Task-level limits without requests.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  computeResources:
    limits: {cpu: 200m, memory: 128Mi}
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
    - {name: a, image: busybox, script: echo $CPU $MEMORY}
    - name: b
      computeResources:
        requests: {cpu: 10m}
      image: busybox
      script: echo $CPU $MEMORY
