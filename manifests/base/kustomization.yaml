# The base of all overlays. Apply an overlay instead: kubectl apply -k manifests/overlays/single
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- namespace.yaml
- ../../crds
- rbac.yaml
- debug.yaml
- aggregate.yaml
- info.yaml
- deployment.yaml
- service.yaml
- webhook.yaml
- policy.yaml
- safety.yaml
- networkpolicy.yaml
labels:
- includeSelectors: false
  pairs:
    app.kubernetes.io/part-of: millrace
