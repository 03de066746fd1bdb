# Two parallel tasks share a ReadWriteOnce PVC, so Millrace keeps their pods on one node.
# page: test/e2e/walkthroughs/coschedule.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: shared
spec:
  workspaces:
  - name: output
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
  pipelineSpec:
    workspaces:
    - name: output
    tasks:
    - name: build
      matrix:
        params:
        - name: arch
          value: [amd64, arm64]
      workspaces:
      - name: output
      taskSpec:
        params:
        - name: arch
        workspaces:
        - name: output
        steps:
        - name: build
          image: busybox
          command: [touch, $(workspaces.output.path)/app-$(params.arch)]
