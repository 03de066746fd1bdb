kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: b, params: [{name: p, value: $(tasks.a.results.r)}], taskSpec: {params: [{name: p}], steps: [{image: x}]}}
    finally:
    - {name: f, taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 10s
say: the writer died before it wrote of the child, and the child has ended meanwhile
forget: [run-a]
end: {run-a: {reason: Succeeded, results: {r: v}}}
---
kind: Moment
at: 20s
say: and again
forget: [run-b]
end: {run-b: {reason: Failed}}
---
kind: Moment
at: 30s
say: and with the last
forget: [run-f]
end: {run-f: {reason: Succeeded}}
