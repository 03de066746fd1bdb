kind: Config
alpha: true
---
kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: greeting, value: "hello $(params.who)"}, {name: who, value: you}, {name: other, value: x}]
  pipelineSpec:
    params: [{name: greeting}, {name: who}, {name: other}]
    tasks:
    - name: each
      matrix: {params: [{name: os, value: [linux, mac]}]}
      pipelineSpec:
        params: [{name: os}, {name: other, default: none}]
        tasks: [{name: say, taskSpec: {steps: [{image: x, args: ["$(params.greeting)", "$(params.os)"]}]}}]
        results: [{name: said, value: "$(tasks.say.results.r)"}]
    - {name: all, params: [{name: p, value: ["$(tasks.each.results.said[*])"]}], taskSpec: {params: [{name: p, type: array}], steps: [{image: x, args: ["$(params.p[*])"]}]}}
    - name: never
      when: [{input: a, operator: in, values: [b]}]
      pipelineRef: {name: other}
---
kind: Moment
at: 10s
say: one of the two ends
end: {run-each-0: {reason: Succeeded, results: {said: hi}}}
---
kind: Moment
at: 20s
say: both have
end: {run-each-1: {reason: Succeeded, results: {said: ho}}}
---
kind: Moment
at: 30s
say: and the task that gathers
end: {run-all: {reason: Succeeded}}
