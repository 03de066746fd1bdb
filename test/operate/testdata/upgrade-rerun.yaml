# Task flaky waits for /tmp/go, and then fails if /tmp/fail exists.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: source}
spec:
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        results: [{name: by}]
        steps: [{name: s, image: busybox, script: "printf $(context.taskRun.name) >$(results.by.path)"}]
    - name: flaky
      runAfter: [build]
      taskSpec:
        steps: [{name: s, image: busybox, script: "echo trying; until [ -e /tmp/go ]; do sleep 1; done; [ ! -e /tmp/fail ]"}]
    - name: deploy
      runAfter: [flaky]
      params: [{name: by, value: $(tasks.build.results.by)}]
      taskSpec:
        params: [{name: by}]
        steps: [{name: s, image: busybox, script: "echo deploying $(params.by)"}]
