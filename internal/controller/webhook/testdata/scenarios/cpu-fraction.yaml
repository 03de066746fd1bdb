# Right: accepted, and Succeeded=True (Tekton's defaulting webhook rewrites 0.1 as "100m").
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: cpu-fraction}
spec:
  taskSpec:
    steps:
    - {name: work, image: busybox, script: "true", computeResources: {requests: {cpu: 0.1}}}
