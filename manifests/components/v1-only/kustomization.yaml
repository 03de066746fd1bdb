# Stops serving v1beta1 of Tasks, Pipelines and their runs. The API server then caches each
# object once and no longer converts every write. See docs/operate/security.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: CustomResourceDefinition, name: '(task|pipeline)(run)?s.tekton.dev'}
  patch: |
    - {op: test, path: /spec/versions/1/name, value: v1beta1}
    - {op: replace, path: /spec/versions/1/served, value: false}
