# Enables cleanup of finished runs and grants the permissions for it. See docs/operate/cleanup.md.
#   resources: [../millrace/manifests/overlays/single]
#   components: [../millrace/manifests/components/pruning]
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Deployment, name: millrace-controller}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: PRUNE_INTERVAL, value: 30s}}
# The namespaced overlay turns the ClusterRole into a Role.
- target: {kind: ClusterRole|Role, name: millrace-controller}
  path: rbac.yaml
