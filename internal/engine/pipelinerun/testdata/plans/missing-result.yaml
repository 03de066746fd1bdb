kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: first, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: wants, params: [{name: p, value: "$(tasks.first.results.r)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: would-do-without, onError: continue, params: [{name: p, value: "$(tasks.first.results.r)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: side, runAfter: [first], taskSpec: {steps: [{image: x}]}}
    finally:
    - {name: clean, taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the first task succeeds and has not left what it declares
end: {run-first: {reason: Succeeded}}
---
kind: Moment
at: 6s
say: finally ends
end: {run-clean: {reason: Succeeded}}
