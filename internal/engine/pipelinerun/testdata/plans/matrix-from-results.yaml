kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: list, taskSpec: {results: [{name: os, type: array}, {name: one}], steps: [{image: x}]}}
    - name: fan
      matrix: {params: [{name: os, value: "$(tasks.list.results.os[*])"}, {name: more, value: ["$(tasks.list.results.one)", "$(tasks.list.results.os[0])"]}]}
      taskSpec: {params: [{name: os}, {name: more}], steps: [{image: x}]}
    - {name: wrong, runAfter: [fan], matrix: {params: [{name: os, value: "$(tasks.list.results.one)"}]}, taskSpec: {params: [{name: os}], steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the list is there
end: {run-list: {reason: Succeeded, results: {os: [a, b], one: o}}}
---
kind: Moment
at: 6s
say: one of four fails, and the others go on
end: {run-fan-1: {reason: Failed}}
---
kind: Moment
at: 7s
say: the others have ended
end: {run-fan-0: {reason: Succeeded}, run-fan-2: {reason: Succeeded}, run-fan-3: {reason: Succeeded}}
