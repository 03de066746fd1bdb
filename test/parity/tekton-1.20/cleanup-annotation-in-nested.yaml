# alpha: tekton.dev/auto-cleanup-pvc does not reach the pod of a nested pipeline.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: r
  annotations: {tekton.dev/auto-cleanup-pvc: "true", example.test/owner: blue}
spec:
  pipelineSpec:
    tasks:
    - name: outer
      pipelineSpec:
        tasks:
        - name: inner
          taskSpec:
            steps:
            - name: show
              image: busybox
              env:
              - {name: CLEANUP, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['tekton.dev/auto-cleanup-pvc']"}}}
              - {name: OWNER, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['example.test/owner']"}}}
              script: echo "cleanup=$CLEANUP owner=$OWNER"
