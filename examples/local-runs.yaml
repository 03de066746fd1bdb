# A Task and a Pipeline to try `millrace run` with: one task picks a version, and the next one packages it.
# page: test/e2e/walkthroughs/run-named-files.md
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: package
spec:
  params:
  - name: version
  - name: os
  workspaces:
  - name: output
  steps:
  - name: pack
    image: busybox
    workingDir: $(workspaces.output.path)
    env:
    - name: VERSION
      value: $(params.version)
    - name: OS
      value: $(params.os)
    script: |
      if [ "$OS" != linux ]; then
        echo "cannot build for $OS"
        exit 1
      fi
      touch "app-$VERSION-$OS.tar"
      ls
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: release
spec:
  params:
  - name: os
  workspaces:
  - name: output
  tasks:
  - name: version
    taskSpec:
      results:
      - name: number
      steps:
      - name: pick
        image: busybox
        script: printf 1.4.0 > $(results.number.path)
  - name: package
    taskRef:
      name: package
    params:
    - name: version
      value: $(tasks.version.results.number)
    - name: os
      value: $(params.os)
    workspaces:
    - name: output
