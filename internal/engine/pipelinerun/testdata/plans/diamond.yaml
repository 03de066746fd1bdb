kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: join, runAfter: [left, right], taskSpec: {steps: [{image: x}]}}
    - {name: left, runAfter: [top], taskSpec: {steps: [{image: x}]}}
    - {name: right, params: [{name: p, value: "$(tasks.top.results.version)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: top, taskSpec: {results: [{name: version}], steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the first task ends
end: {run-top: {reason: Succeeded, results: {version: "1.2"}}}
---
kind: Moment
at: 6s
say: one of two ends
end: {run-left: {reason: Succeeded}}
---
kind: Moment
at: 7s
say: the other ends
end: {run-right: {reason: Succeeded}}
---
kind: Moment
at: 8s
say: the last ends
end: {run-join: {reason: Succeeded}}
