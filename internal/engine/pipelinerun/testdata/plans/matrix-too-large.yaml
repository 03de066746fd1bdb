kind: Config
maxMatrix: 5
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: list, taskSpec: {results: [{name: os, type: array}], steps: [{image: x}]}}
    - {name: other, taskSpec: {steps: [{image: x}]}}
    - {name: fan, matrix: {params: [{name: os, value: "$(tasks.list.results.os[*])"}, {name: b, value: [u, v]}]}, taskSpec: {params: [{name: os}, {name: b}], steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the list is too long
end: {run-list: {reason: Succeeded, results: {os: [a, b, c]}}}
---
kind: Moment
at: 6s
say: the other task completes
end: {run-other: {reason: Succeeded}}
