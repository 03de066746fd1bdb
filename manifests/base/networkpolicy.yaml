# Who may speak to the controller. A kubelet's probes come from the pod's own node, which
# every network plugin lets through; kubectl port-forward comes from inside the pod.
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
  # The API server asks the webhook. It runs on the host's network, behind a tunnel, or
  # outside the cluster, and so has no address or label that is known here. It stands
  # before /debug too, which asks everybody for a token.
  # (protocol is said, though it is the default: kubectl takes a list that it has not sent
  # so for one that has changed.)
  - ports: [{port: webhook, protocol: TCP}, {port: debug, protocol: TCP}]
  # Metrics are for Prometheus, in the namespace that it has most often, or in one with
  #   kubectl label namespace NAME metrics=enabled
  - from:
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
    - namespaceSelector: {matchLabels: {metrics: enabled}}
    ports: [{port: metrics, protocol: TCP}]
  # Out it goes to DNS, to the API server, and to whatever server a run names: any host,
  # any port. A rule of ports would be a guess at yours (API servers alone have 443, 6443,
  # 8443 and 16443), and some network plugins do not count the API server among the
  # addresses of an ipBlock, not even of 0.0.0.0/0. It is said and not left out, so that
  # it holds in a namespace where another policy denies all.
  egress:
  - {}
