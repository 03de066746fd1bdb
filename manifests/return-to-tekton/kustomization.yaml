# Reduces Tekton's release file to the objects that step 3 of the migration deleted or replaced, and leaves its controllers stopped.
# The other objects are still in the cluster, and applying them would reset settings, labels and permissions.
# See docs/operate/migration.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
replicas:
- {name: tekton-pipelines-controller, count: 0}
- {name: tekton-events-controller, count: 0}
- {name: tekton-pipelines-webhook, count: 1}
patches:
- target: {kind: "Namespace|ServiceAccount|Secret|(Cluster)?Role(Binding)?", labelSelector: app.kubernetes.io/part-of!=millrace}
  patch: &delete '{apiVersion: v1, kind: any, metadata: {name: any}, $patch: delete}'
- target: {kind: ConfigMap, name: .*(config|feature-flags).*}
  patch: *delete
- target: {kind: Service, name: tekton-(events-controller|pipelines-webhook)}
  patch: *delete
- target: {name: tekton-pipelines-remote-resolvers}
  patch: *delete
# One of Tekton's CRDs lacks this label, so it could keep Millrace's value and look like a leftover.
# Tekton's CRDs also lack the annotations of crds/kustomization.yaml, so applying them would end their protection.
- target: {kind: CustomResourceDefinition}
  patch: |
    apiVersion: v1
    kind: any
    metadata:
      name: any
      labels: {app.kubernetes.io/part-of: tekton-pipelines}
      annotations:
        argocd.argoproj.io/sync-options: Prune=false,Delete=false
        helm.sh/resource-policy: keep
        kustomize.toolkit.fluxcd.io/prune: disabled
# Tekton validates a run's whole spec on each status write. It would reject a run that started without it: one that only Millrace
# accepts, or one that got no defaults because no webhook was running. Millrace's updates change no part of a spec but its status.
- patch: |
    apiVersion: admissionregistration.k8s.io/v1
    kind: ValidatingWebhookConfiguration
    metadata: {name: validation.webhook.pipeline.tekton.dev}
    webhooks:
    - name: validation.webhook.pipeline.tekton.dev
      matchConditions:
      - name: not-an-update-by-millrace
        expression: request.operation != 'UPDATE' || request.userInfo.username != 'system:serviceaccount:tekton-pipelines:millrace-controller'
