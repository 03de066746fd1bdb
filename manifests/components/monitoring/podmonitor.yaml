# Scrapes pods directly, because the Service omits replicas that are not ready.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: millrace
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/part-of: millrace
spec:
  # Sets job="millrace". The rules select on it, because other controllers export workqueue_depth too.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/component: controller
  podMetricsEndpoints:
  - {port: metrics, interval: 30s}
