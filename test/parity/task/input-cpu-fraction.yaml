# A CPU request written as a fraction.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
  taskSpec:
    steps:
    - env:
      - name: CPU
        valueFrom:
          resourceFieldRef: {resource: requests.cpu, divisor: 1m}
      - name: MEMORY
        valueFrom:
          resourceFieldRef: {resource: requests.memory, divisor: 1Ki}
      computeResources:
        requests: {cpu: 0.05}
        limits: {cpu: 0.5}
      image: busybox
      script: echo $CPU
