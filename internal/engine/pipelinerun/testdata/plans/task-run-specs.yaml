kind: PipelineRun
metadata: {name: run, labels: {l: of the run}, annotations: {a: of the run}}
spec:
  managedBy: tekton.dev/pipeline
  taskRunTemplate: {serviceAccountName: all, podTemplate: {nodeSelector: {disk: all}, env: [{name: A, value: all}, {name: B, value: all}]}}
  taskRunSpecs:
  - pipelineTaskName: own
    serviceAccountName: own
    podTemplate: {env: [{name: A, value: own}], schedulerName: s}
    stepSpecs: [{name: x, computeResources: {requests: {cpu: 1}}}]
    sidecarSpecs: [{name: side, computeResources: {requests: {cpu: 1}}}]
    metadata: {labels: {l: of the spec}, annotations: {a: of the spec}}
  - {pipelineTaskName: whole, computeResources: {requests: {cpu: 2}}}
  pipelineSpec:
    tasks:
    - {name: own, taskSpec: {metadata: {labels: {l: of the task, only: there}, annotations: {a: of the task, only: there}}, steps: [{name: x, image: x}], sidecars: [{name: side, image: x}]}}
    - {name: whole, taskSpec: {metadata: {labels: {l: of the task}}, steps: [{image: x}]}}
