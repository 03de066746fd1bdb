# A binding names a param that has a Pipeline default, and other values in a nested Pipeline's tasks.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: show}
spec:
  params: [{name: cfg, default: task}]
  workspaces: [{name: w}]
  steps: [{name: s, image: busybox, script: "grep -o '/[a-z]* /workspace/w' /proc/self/mountinfo"}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}, subPath: $(params.cfg)}]
  pipelineSpec:
    params: [{name: cfg, default: pipeline}]
    workspaces: [{name: w}]
    tasks:
    - name: outer
      workspaces: [{name: w}]
      pipelineSpec:
        workspaces: [{name: w}]
        tasks:
        - {name: passed, taskRef: {name: show}, workspaces: [{name: w}], params: [{name: cfg, value: passed}]}
        - {name: default, taskRef: {name: show}, workspaces: [{name: w}]}
