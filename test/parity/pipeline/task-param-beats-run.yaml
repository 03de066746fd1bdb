# A pipeline task's param beats the run's value, also when it holds a result.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: r}
spec:
  params: [{name: p, value: run}, {name: q, value: run}]
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{name: s, image: busybox, command: [sh, -c], args: ["printf 'result' > $(results.r.path)"]}]}}
    - {name: t, params: [{name: p, value: $(params.p)-task}, {name: q, value: $(tasks.a.results.r)}], taskSpec: {steps: [{name: s, image: busybox, command: [echo], args: ["$(params.p)", "$(params.q)"]}]}}
