# tekton.dev/auto-cleanup-pvc stays on the PipelineRun. Other annotations reach the pod.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: tidy
  annotations: {tekton.dev/auto-cleanup-pvc: "true", example.test/owner: blue}
spec:
  taskRunTemplate: {podTemplate: {securityContext: {runAsUser: 65532}}}
  pipelineSpec:
    tasks:
    - name: show
      taskSpec:
        steps:
        - name: show
          image: busybox
          env:
          - {name: CLEANUP, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['tekton.dev/auto-cleanup-pvc']"}}}
          - {name: OWNER, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['example.test/owner']"}}}
          script: echo "cleanup=$CLEANUP owner=$OWNER"
