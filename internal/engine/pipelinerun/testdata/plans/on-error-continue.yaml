kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: shaky, onError: continue, taskSpec: {results: [{name: left}, {name: lacking}], steps: [{image: x}]}}
    - {name: next, runAfter: [shaky], params: [{name: p, value: "$(tasks.shaky.results.left)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    - {name: without, onError: continue, params: [{name: p, value: "$(tasks.shaky.results.lacking)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    finally:
    - {name: tell, params: [{name: p, value: "$(tasks.shaky.status) $(tasks.shaky.reason) $(tasks.status)"}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the task fails, and has left one of two results
end: {run-shaky: {reason: FailureIgnored, results: {left: something}}}
---
kind: Moment
at: 6s
say: the next ends
end: {run-next: {reason: Succeeded}}
---
kind: Moment
at: 7s
say: finally ends
end: {run-tell: {reason: Succeeded}}
