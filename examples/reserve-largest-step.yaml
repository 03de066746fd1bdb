# The steps request 150m of CPU and 192Mi of memory in total, but the pod reserves only 90m and 128Mi.
# page: docs/use/scheduling.md
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: compile
  annotations:
    millrace.dev/reserve-largest-step: "true"
spec:
  taskSpec:
    steps:
    - name: fetch
      image: busybox
      script: echo "fetched"
      computeResources:
        requests:
          cpu: 60m
          memory: 64Mi
    - name: build
      image: busybox
      script: echo "built"
      computeResources:
        requests:
          cpu: 90m
          memory: 128Mi
