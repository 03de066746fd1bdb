# One replica that reconciles the runs of its own namespace, and needs no permissions outside it.
# In your kustomization:
#   resources: [../millrace/manifests/overlays/namespaced]
#   namespace: NAME
# A cluster administrator must apply the CRDs first: kubectl apply -k crds
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
patches:
# The namespace and the CRDs are shared, so uninstalling must not delete them.
- target: {kind: Namespace}
  patch: &delete '{apiVersion: v1, kind: any, metadata: {name: any}, $patch: delete}'
- target: {kind: CustomResourceDefinition}
  patch: *delete
# Webhook configurations are cluster-scoped, so this overlay has no admission webhooks.
- target: {kind: .*WebhookConfiguration}
  patch: *delete
- target: {kind: ValidatingAdmissionPolicy.*}
  patch: *delete
- target: {kind: Service|Role|RoleBinding, name: millrace-webhook}
  patch: *delete
# TokenReviews are cluster-scoped, so /debug is available only through port forwarding.
- target: {kind: .*, name: millrace-debug}
  patch: *delete
- target: {kind: .*, name: millrace-cluster}
  patch: *delete
# The aggregated view and edit roles are cluster-scoped too.
- target: {kind: ClusterRole, name: (millrace|millrace-caches|tekton-aggregate)-(view|edit)}
  patch: *delete
# Only a cluster-wide installation uses Tekton's names for its version and metrics.
- target: {kind: .*, name: (pipelines|millrace)-info|tekton-pipelines-controller}
  patch: *delete
# Grant the permissions on runs in this namespace only.
- target: {kind: ClusterRole, name: millrace-controller}
  options: &of-a-namespace {allowKindChange: true}
  patch: |
    - {op: replace, path: /kind, value: Role}
    - {op: add, path: /metadata/namespace, value: tekton-pipelines}
- target: {kind: ClusterRoleBinding, name: millrace-controller}
  options: *of-a-namespace
  patch: |
    - {op: replace, path: /kind, value: RoleBinding}
    - {op: replace, path: /roleRef/kind, value: Role}
    - {op: add, path: /metadata/namespace, value: tekton-pipelines}
- path: controller.yaml
# The API server never calls this controller.
- target: {kind: NetworkPolicy}
  patch: |
    - {op: test, path: /spec/ingress/0/ports/0/port, value: webhook}
    - {op: remove, path: /spec/ingress/0}
