# The Pipeline `release` runs the Pipeline `build` as one of its tasks. Needs enable-api-fields: alpha.
# page: test/e2e/walkthroughs/flags/nested-pipelines.md
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: build
spec:
  params:
  - name: version
  results:
  - name: archive
    value: $(tasks.package.results.archive)
  tasks:
  - name: package
    taskSpec:
      results:
      - name: archive
      steps:
      - name: pack
        image: busybox
        env:
        - name: VERSION
          value: $(params.version)
        script: printf "app-$VERSION.tar" > $(results.archive.path)
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  name: release
spec:
  tasks:
  - name: build
    pipelineRef:
      name: build
    params:
    - name: version
      value: 1.4.0
  - name: publish
    params:
    - name: archive
      value: $(tasks.build.results.archive)
    taskSpec:
      params:
      - name: archive
      steps:
      - name: upload
        image: busybox
        command: [echo, publishing, $(params.archive)]
