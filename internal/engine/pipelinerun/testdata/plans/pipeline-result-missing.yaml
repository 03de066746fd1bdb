kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks: [{name: a, taskSpec: {results: [{name: r}, {name: s}], steps: [{image: x}]}}]
    finally: [{name: f, taskSpec: {results: [{name: r}], steps: [{image: x}]}}]
    results: [{name: gone, value: "$(tasks.a.results.r)"}, {name: there, value: "$(tasks.a.results.s) $(finally.f.results.r)"}]
---
kind: Moment
at: 5s
say: the task succeeds and leaves one of two results
end: {run-a: {reason: Succeeded, results: {s: S}}}
---
kind: Moment
at: 6s
say: finally leaves its own
end: {run-f: {reason: Succeeded, results: {r: R}}}
