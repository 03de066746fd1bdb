kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: calm, value: continue}, {name: strict, value: stopAndFail}]
  pipelineSpec:
    tasks:
    - {name: shaky, onError: $(params.calm), taskSpec: {steps: [{image: x}]}}
    - {name: next, runAfter: [shaky], onError: $(params.strict), taskSpec: {steps: [{image: x}]}}
    - {name: never, runAfter: [next], taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the task fails, and the parameter says that this does not matter
end: {run-shaky: {reason: FailureIgnored}}
---
kind: Moment
at: 6s
say: the next fails, and that does
end: {run-next: {reason: Failed}}
