# The pod's managed-by label and its release and ready annotations.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
  labels: {app.kubernetes.io/managed-by: other}
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      env: [{name: BY, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app.kubernetes.io/managed-by']"}}}, {name: RELEASE, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['pipeline.tekton.dev/release']"}}}]
      script: |
        echo "$BY ${RELEASE:+set}"
        cat /tekton/downward/ready
