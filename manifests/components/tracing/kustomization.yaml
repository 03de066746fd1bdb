# Sets the OpenTelemetry collector and the sampling rate. See docs/operate/monitoring.md.
#   resources: [../millrace/manifests/overlays/ha]
#   components: [../millrace/manifests/components/tracing]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Deployment, name: millrace-controller}
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: millrace-controller
    spec:
      template:
        spec:
          containers:
          - name: controller
            env:
            - {name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "http://opentelemetry-collector.observability:4318"}
            - {name: TRACING_SAMPLING_RATE_PER_MILLION, value: "10000"}
