# SHARDS sets --shards.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
spec:
  template:
    spec:
      containers:
      - name: controller
        env:
        - {name: SHARDS, value: "4"}
