# kubectl apply --server-side -f ssa-null-spec.yaml
# Tekton's Go types write `spec: null` in every embedded task; tekton-kueue's Stop applies such an object.
# Right result: accepted, as by Tekton's CRDs and by client-side apply.
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: exported}
spec:
  tasks:
  - name: a
    taskSpec:
      metadata: {}
      spec: null
      steps:
      - {name: s, image: alpine, computeResources: {}, script: "true"}
