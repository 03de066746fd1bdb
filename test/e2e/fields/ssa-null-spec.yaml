# Tekton's Go types write `spec: null` in every embedded task, and tekton-kueue applies such objects to stop a run.
# Server-side apply must accept this object, as it does with Tekton's CRDs.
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
