kind: Task
metadata: {name: sum}
spec:
  params: [{name: text}, {name: list, type: array}, {name: thing, type: object, properties: {a: {type: string}}}]
  results: [{name: text}, {name: list, type: array}, {name: thing, type: object}]
  steps: [{image: x}]
---
kind: PipelineRun
metadata: {name: run}
spec:
  params: [{name: list, value: [a, b]}, {name: thing, value: {a: "1"}}]
  pipelineSpec:
    params:
    - {name: text, default: "$(params.list[0])"}
    - {name: list, type: array}
    - {name: thing, type: object, properties: {a: {}, b: {}}, default: {b: "2"}}
    tasks:
    - name: first
      retries: 2
      displayName: "first of $(context.pipelineRun.name)"
      taskRef: {name: sum}
      params:
      - {name: text, value: "$(params.text) $(params['list'][1]) $(params.thing.b) $(context.pipeline.name) $(context.pipelineTask.retries) $(context.pipelineRun.uid)"}
      - {name: list, value: ["$(params.list[*])", "$(params.thing.a)"]}
      - {name: thing, value: "$(params.thing[*])"}
    - name: second
      displayName: "of $(tasks.first.results.text)"
      taskRef: {name: sum}
      params:
      - {name: text, value: "$(tasks.first.results.text)/$(tasks.first.results['list'][0])/$(tasks.first.results.thing.a)"}
      - {name: list, value: "$(tasks.first.results.list[*])"}
      - {name: thing, value: "$(tasks.first.results.thing[*])"}
    results:
    - {name: text, value: "$(tasks.second.results.text) and $(tasks.first.results.list[1])"}
    - {name: list, type: array, value: "$(tasks.second.results.list[*])"}
    - {name: parts, type: array, value: ["$(tasks.first.results.text)", "$(tasks.first.results.thing.a)"]}
    - {name: thing, type: object, value: "$(tasks.second.results.thing[*])"}
---
kind: Moment
at: 5s
say: the first ends; one of its results looks like a variable
end: {run-first: {reason: Succeeded, results: {text: "$(params.list[0])", list: [l0, l1], thing: {a: A}}}}
---
kind: Moment
at: 6s
say: the second ends
end: {run-second: {reason: Succeeded, results: {text: T, list: [], thing: {x: X}}}}
