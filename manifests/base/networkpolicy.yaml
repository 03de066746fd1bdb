# Restricts traffic to the controller. Kubelet probes and kubectl port-forward need no rule,
# because they originate on the pod's node and inside the pod.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: millrace
      app.kubernetes.io/component: controller
  policyTypes: [Ingress, Egress]
  ingress:
  # The API server calls the webhook and proxies /debug, which requires a token. It has no
  # predictable address or label, so these ports accept any source.
  # protocol is explicit, or else kubectl apply would report a change every time.
  - ports: [{port: webhook, protocol: TCP}, {port: debug, protocol: TCP}]
  # Metrics are open to Prometheus's usual namespace, and to any namespace labelled with
  #   kubectl label namespace NAME metrics=enabled
  - from:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
    - namespaceSelector: {matchLabels: {metrics: enabled}}
    ports: [{port: metrics, protocol: TCP}]
  # Egress is unrestricted: the controller needs DNS, the API server and any server that a run
  # names. API server ports vary, and some network plugins exclude the API server from every
  # ipBlock. The explicit rule also overrides a default-deny policy in the namespace.
  egress:
  - {}
