# Empty task-level resources leave the steps' own.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  computeResources: {}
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
