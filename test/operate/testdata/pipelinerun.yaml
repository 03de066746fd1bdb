# The second task begins with what the first one has left.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: NAME}
spec:
  pipelineSpec:
    results: [{name: out, value: $(tasks.b.results.out)}]
    tasks:
    - name: a
      taskRef: {name: task}
      params: [{name: word, value: NAME}]
    - name: b
      taskRef: {name: task}
      params: [{name: word, value: $(tasks.a.results.out)}]
