# The base of all overlays. Apply an overlay instead: kubectl apply -k manifests/overlays/single
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- data.yaml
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
# The policy millrace-data outlives the controller, so the commands that delete the controller's objects by their label must not select it.
replacements:
- source: {kind: ValidatingAdmissionPolicy, name: millrace-data}
  targets:
  - select: {name: millrace-data}
    fieldPaths: ["metadata.labels.[app.kubernetes.io/part-of]"]
