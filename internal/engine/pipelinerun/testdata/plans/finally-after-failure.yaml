kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: good, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: bad, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: never, runAfter: [bad], taskSpec: {steps: [{image: x}]}}
    finally:
    - name: tell
      params:
      - {name: good, value: "$(tasks.good.status) $(tasks.good.reason)"}
      - {name: bad, value: "$(tasks.bad.status) $(tasks.bad.reason)"}
      - {name: never, value: "$(tasks.never.status)"}
      - {name: all, value: "$(tasks.status)"}
      - {name: result, value: "$(tasks.good.results.r)"}
      taskSpec: {params: [{name: good}, {name: bad}, {name: never}, {name: all}, {name: result}], steps: [{image: x}]}
    - name: of-the-bad
      params: [{name: p, value: "$(tasks.bad.results.r)"}]
      taskSpec: {params: [{name: p}], steps: [{image: x}]}
    - name: only-if-good
      when: [{input: "$(tasks.status)", operator: in, values: [Succeeded, Completed]}]
      taskSpec: {steps: [{image: x}]}
---
kind: Moment
at: 5s
say: one task succeeds and another fails
end: {run-good: {reason: Succeeded, results: {r: found}}, run-bad: {reason: StepFailed}}
---
kind: Moment
at: 9s
say: finally has run
end: {run-tell: {reason: Succeeded}}
