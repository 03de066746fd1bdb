# a run as tkn and Go clients write it: empty structs, nulls and a claim template with status
# Right: the run succeeds
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
  creationTimestamp: null
spec:
  taskRunTemplate: {}
  workspaces:
  - name: w
    volumeClaimTemplate:
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        creationTimestamp: null
        generateName: x-
        namespace: elsewhere
        annotations:
          a: b
        finalizers:
        - kubernetes.io/pvc-protection
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 1Mi
      status: {}
  pipelineSpec:
    workspaces:
    - name: w
    tasks:
    - name: a
      workspaces:
      - name: w
      taskSpec:
        metadata: {}
        spec: null
        workspaces:
        - name: w
        stepTemplate:
          computeResources: {}
        steps:
        - name: ''
          image: busybox:1
          computeResources: {}
          script: echo
