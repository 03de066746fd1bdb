kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: wait, taskRef: {apiVersion: example.dev/v1, kind: Wait}}
    - {name: use, params: [{name: p, value: "$(tasks.wait.results.r)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: it ends
end: {run-wait: {reason: Succeeded, results: {r: late}}}
---
kind: Moment
at: 6s
say: the user cancels; CustomRuns would not be waited for
run: {spec: {status: Cancelled}}
