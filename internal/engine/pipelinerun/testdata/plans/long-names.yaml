kind: PipelineRun
metadata: {name: run-with-a-name-that-is-rather-long-for-a-run}
spec:
  pipelineSpec:
    tasks:
    - {name: task-with-a-long-name, taskSpec: {steps: [{image: x}]}}
    - {name: task-with-a-name-that-is-still-longer-than-that, taskSpec: {steps: [{image: x}]}}
    - {name: fan-with-a-long-name, matrix: {params: [{name: os, value: [l, m]}]}, taskSpec: {params: [{name: os}], steps: [{image: x}]}}
