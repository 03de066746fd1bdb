kind: PipelineRun
metadata: {name: run}
spec:
  timeouts: {pipeline: 3h}
  taskRunTemplate: {serviceAccountName: sa}
  pipelineSpec:
    tasks:
    - {name: by-ref, retries: 2, timeout: 1m, params: [{name: p, value: v}], taskRef: {apiVersion: example.dev/v1, kind: Wait, name: w}}
    - {name: by-spec, params: [{name: p, value: "$(tasks.by-ref.results.r)"}], taskSpec: {apiVersion: example.dev/v1, kind: Wait, metadata: {labels: {l: v}}, spec: {seconds: 5}}}
---
kind: Moment
at: 5s
say: the controller of the custom task begins
---
kind: Moment
at: 65s
say: the first attempt times out, and its controller retries
---
kind: Moment
at: 185s
say: the last attempt times out
end: {run-by-ref: {reason: CustomRunTimedOut}}
