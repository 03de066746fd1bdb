# For a cluster in which Millrace replaces Tekton. It leaves out the objects that Tekton's installation already provides, so that the
# namespaces keep their labels and users keep their permissions. See docs/operate/migration.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: Namespace}
  patch: &delete '{apiVersion: v1, kind: any, metadata: {name: any}, $patch: delete}'
- target: {name: (millrace|tekton-aggregate)-(view|edit)|millrace-info}
  patch: *delete
