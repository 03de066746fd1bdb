# Adds a PodMonitor, alerts and a Grafana dashboard. Requires the Prometheus operator's CRDs.
# In your overlay:
#   resources: [../millrace/manifests/overlays/ha]
#   components: [../millrace/manifests/components/monitoring]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- podmonitor.yaml
- rules.yaml
configMapGenerator:
- name: millrace-dashboard
  namespace: tekton-pipelines
  files: [millrace.json=dashboard.json]
  options:
    disableNameSuffixHash: true
    labels:
      # Grafana's sidecar selects dashboards by this label.
      grafana_dashboard: "1"
      app.kubernetes.io/name: millrace
      app.kubernetes.io/part-of: millrace
