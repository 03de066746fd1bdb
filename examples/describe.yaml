# A PipelineRun whose second task fails on purpose, to inspect with `millrace describe` and `millrace logs`.
# page: docs/use/describe.md
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: nightly
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - name: compile
          image: busybox
          script: echo "compiled 12 files"
    - name: test
      runAfter: [build]
      taskSpec:
        steps:
        - name: unit
          image: busybox
          script: |
            echo "PASS signup"
            echo "FAIL login"
            exit 1
    - name: deploy
      runAfter: [test]
      taskSpec:
        steps:
        - name: apply
          image: busybox
          script: echo deployed
