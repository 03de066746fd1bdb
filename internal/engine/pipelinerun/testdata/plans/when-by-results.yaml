kind: Config
cel: true
---
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: ask, taskSpec: {results: [{name: list, type: array}, {name: text}], steps: [{image: x}]}}
    - name: second
      when:
      - {input: "$(tasks.ask.results.list[1])", operator: in, values: ["$(tasks.ask.results.list[*])"]}
      - cel: "'$(tasks.ask.results.text)' == 'it\\'s'"
      taskSpec: {steps: [{image: x}]}
    - name: not-that
      when: [{cel: "'$(tasks.ask.results.text)'.startsWith('no')"}]
      taskSpec: {steps: [{image: x}]}
    - {name: unrelated, taskSpec: {steps: [{image: x}]}}
---
kind: Moment
at: 5s
say: the results are there
end: {run-ask: {reason: Succeeded, results: {list: [a, b], text: "it's"}}}
---
kind: Moment
at: 6s
say: all end, and nothing is decoded again
end: {run-second: {reason: Succeeded}, run-unrelated: {reason: Succeeded}}
