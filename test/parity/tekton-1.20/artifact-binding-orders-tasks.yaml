# alpha: A binding of a declared artifact makes a task wait for another. The first task fails, so the second is skipped.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    artifacts: {outputs: [{name: app, from: tasks.build.outputs.app}]}
    tasks:
    - name: scan
      artifacts: {inputs: [{name: app, from: tasks.build.outputs.app}]}
      taskSpec:
        artifacts: {inputs: [{name: app, type: content}]}
        steps: [{name: s, image: busybox, script: echo scanned}]
    - name: build
      taskSpec:
        artifacts: {outputs: [{name: app, type: content, subject: true, value: $(steps.s.artifacts.app)}]}
        steps: [{name: s, image: busybox, script: exit 1, artifacts: {outputs: [{name: app}]}}]
