# A node drain evicts one replica at a time. A replica that is not ready never blocks it.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/part-of: millrace
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/component: controller
