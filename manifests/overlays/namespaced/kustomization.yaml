# One replica that serves the runs of the namespace that it is installed in, and needs no
# right beyond it. In a kustomization of yours:
#   resources: [../millrace/manifests/overlays/namespaced]
#   namespace: NAME
# Before it, once for a cluster, somebody has to apply the CRDs: kubectl apply -k crds
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
patches:
# The namespace is there before, and the CRDs are others' too: not to be deleted with this.
- target: {kind: Namespace}
  patch: &delete '{apiVersion: v1, kind: any, metadata: {name: any}, $patch: delete}'
- target: {kind: CustomResourceDefinition}
  patch: *delete
# Whom the API server asks about objects is said for a whole cluster: so nobody is asked.
- target: {kind: .*WebhookConfiguration}
  patch: *delete
- target: {kind: Service|Role|RoleBinding, name: millrace-webhook}
  patch: *delete
# Whose token it is can be asked for a whole cluster alone, so /debug is for whoever may
# port-forward to the pod.
- target: {kind: .*, name: millrace-debug}
  patch: *delete
- target: {kind: .*, name: millrace-cluster}
  patch: *delete
# What view and edit mean is said for a whole cluster, too.
- target: {kind: ClusterRole, name: (millrace|tekton-aggregate)-(view|edit)}
  patch: *delete
# Only a cluster-wide installation uses Tekton's names for its version and metrics.
- target: {kind: .*, name: (pipelines|millrace)-info|tekton-pipelines-controller}
  patch: *delete
# What may be done to runs may be done here.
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
# There is nothing for the API server to come for.
- target: {kind: NetworkPolicy}
  patch: |
    - {op: test, path: /spec/ingress/0/ports/0/port, value: webhook}
    - {op: remove, path: /spec/ingress/0}
