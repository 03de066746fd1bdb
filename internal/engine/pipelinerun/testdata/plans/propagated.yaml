kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: hello, value: Hi}, {name: sly, value: "$(params.hello)"}, {name: list, value: [a, "$(params.hello)"]}, {name: asked, value: given}]
  workspaces: [{name: shared, emptyDir: {}}, {name: other, emptyDir: {}}]
  pipelineSpec:
    workspaces: [{name: shared}, {name: maybe, optional: true}]
    tasks:
    - name: first
      taskSpec:
        results: [{name: r}]
        steps:
        - {image: x, script: "echo $(params.hello) $(params.sly) $(context.pipelineRun.name) $(workspaces.shared.path) $(workspaces.maybe.bound) $(date)", args: ["$(params.list[*])"]}
        - {name: a, ref: {name: action}, params: [{name: l, value: "$(params.list[*])"}, {name: t, value: "$(params.hello)"}]}
    - name: own
      params: [{name: hello, value: "mine: $(params.hello)"}]
      taskSpec:
        params: [{name: hello}, {name: defaulted, default: d}, {name: asked}]
        steps: [{image: x, script: "echo $(params.hello) $(params.defaulted) $(params.asked)"}]
    - name: result
      taskSpec: {steps: [{image: x, script: "echo $(tasks.first.results.r)"}]}
---
kind: Moment
at: 5s
say: the first ends, with a result that looks like a variable of the task that uses it
end: {run-first: {reason: Succeeded, results: {r: "$(params.hello)"}}}
