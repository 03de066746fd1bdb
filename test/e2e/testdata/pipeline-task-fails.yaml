# expect: Succeeded=False reason=Failed message="Tasks Completed: 2 (Failed: 1, Cancelled 0), Skipped: 1"
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {generateName: pipeline-task-fails-}
spec:
  pipelineSpec:
    tasks:
    - {name: fails, taskSpec: {steps: [{image: busybox, script: exit 3}]}}
    - {name: never, runAfter: [fails], taskSpec: {steps: [{image: busybox, script: "true"}]}}
    finally:
    - name: looks
      params: [{name: status, value: $(tasks.fails.status)}, {name: never, value: $(tasks.never.status)}]
      taskSpec:
        params: [{name: status}, {name: never}]
        steps: [{image: busybox, script: '[ "$(params.status) $(params.never)" = "Failed None" ]'}]
