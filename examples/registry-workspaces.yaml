# Two parallel builds pass their files to a third task through a registry, without a PVC.
# page: docs/use/registry-workspaces.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  generateName: files-
  annotations:
    millrace.dev/workspace-repository: registry.example.com/ci/files
    millrace.dev/workspace-exclude: .cache
spec:
  workspaces:
  - name: source
    volumeClaimTemplate:
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
  pipelineSpec:
    workspaces:
    - name: source
    tasks:
    - name: build
      matrix:
        params:
        - name: arch
          value: [amd64, arm64]
      workspaces:
      - name: source
      taskSpec:
        params:
        - name: arch
        workspaces:
        - name: source
        steps:
        - name: build
          image: busybox
          workingDir: $(workspaces.source.path)
          env:
          - name: ARCH
            value: $(params.arch)
          script: |
            echo "$ARCH" > .cache
            touch "app-$ARCH"
    - name: publish
      runAfter: [build]
      workspaces:
      - name: source
      taskSpec:
        workspaces:
        - name: source
        steps:
        - name: publish
          image: busybox
          workingDir: $(workspaces.source.path)
          script: ls -A | xargs echo
