# A failed finally task consumes a failed task's result and publishes its own.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  pipelineSpec:
    results: [{name: out, value: $(finally.f.results.r)}]
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf 'one' > $(results.r.path); exit 1"]}]}}
    finally:
    - {name: f, params: [{name: v, value: $(tasks.a.results.r)-$(tasks.a.reason)}], taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf '$(params.v)' > $(results.r.path); exit 1"]}]}}
