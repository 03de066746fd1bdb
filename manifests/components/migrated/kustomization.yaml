# For a cluster in which Millrace replaces Tekton. It leaves out the objects that Tekton's installation already provides, so that the
# namespaces keep their labels and users keep their permissions. See docs/operate/migration.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Namespace}
  patch: &delete '{apiVersion: v1, kind: any, metadata: {name: any}, $patch: delete}'
- target: {name: (millrace|tekton-aggregate)-(view|edit)|millrace-info}
  patch: *delete
# Tekton's metrics Service also selects by these two labels. kubectl apply may merge the selectors, so each needs a new value.
- target: {kind: Service, name: tekton-pipelines-controller}
  patch: |
    apiVersion: v1
    kind: Service
    metadata: {name: any}
    spec: {selector: {app.kubernetes.io/instance: default, app.kubernetes.io/part-of: millrace}}
- target: {kind: Deployment, name: millrace-controller}
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: any}
    spec: {template: {metadata: {labels: {app.kubernetes.io/instance: default, app.kubernetes.io/part-of: millrace}}}}
