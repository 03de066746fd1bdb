# Two replicas: a leader, and a standby with warm caches that takes over within seconds.
# Both serve the webhook.
#   kubectl apply -k manifests/overlays/ha
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
- poddisruptionbudget.yaml
replicas:
- {name: millrace-controller, count: 2}
patches:
- path: spread.yaml
