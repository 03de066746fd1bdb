# After a rollback, 0.2.0 would take the first combination for the whole matrix, and deploy.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: limited
  annotations: {millrace.dev/matrix-max-parallel: "1"}
spec:
  pipelineSpec:
    tasks:
    - name: test
      matrix: {params: [{name: suite, value: [passes, fails-1, fails-2]}]}
      taskSpec:
        params: [{name: suite}]
        steps:
        - name: s
          image: busybox
          script: |
            test $(params.suite) = passes
            echo testing
            until [ -e /tmp/go ]; do sleep 0.2; done
    - name: deploy
      runAfter: [test]
      taskSpec: {steps: [{name: s, image: busybox, script: echo DEPLOYED}]}
