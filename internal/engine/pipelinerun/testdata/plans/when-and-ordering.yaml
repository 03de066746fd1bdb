kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: branches, value: [main, dev]}, {name: path, value: README.md}]
  pipelineSpec:
    params: [{name: branches, type: array}, {name: path}]
    tasks:
    - name: holds
      when:
      - {input: "$(params.path)", operator: in, values: [README.md]}
      - {input: main, operator: in, values: ["$(params.branches[*])"]}
      - {input: x, operator: notin, values: [z]}
      taskSpec: {steps: [{image: x}]}
    - name: does-not
      when: [{input: master, operator: in, values: ["$(params.branches[*])"]}, {input: a, operator: in, values: [a]}]
      taskSpec: {results: [{name: r}], steps: [{image: x}]}
    - {name: ordered-only, runAfter: [does-not], taskSpec: {steps: [{image: x}]}}
    - {name: wants-a-result, params: [{name: p, value: "$(tasks.does-not.results.r)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: after-that, runAfter: [wants-a-result], taskSpec: {steps: [{image: x}]}}
    results: [{name: none, value: "$(tasks.does-not.results.r)"}]
---
kind: Moment
at: 5s
say: those that run end
end: {run-holds: {reason: Succeeded}, run-ordered-only: {reason: Succeeded}}
