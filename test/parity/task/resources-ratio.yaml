# The default request is shared when maxLimitRequestRatio allows it.
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec:
  limits:
  - type: Container
    defaultRequest: {cpu: 100m}
    default: {cpu: 400m}
    maxLimitRequestRatio: {cpu: '10'}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: run}
spec:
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
    - {name: b, image: busybox, script: echo $CPU $MEMORY}
