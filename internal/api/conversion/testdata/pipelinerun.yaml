apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata: {name: deliver-1, labels: {a: b}}
spec:
  pipelineRef: {name: deliver, bundle: "registry/pipelines:1"}
  serviceAccountName: builder
  podTemplate: {nodeSelector: {disk: fast}}
  timeout: 1h
  resources: [{name: source, resourceRef: {name: git}}]
  taskRunSpecs:
  - pipelineTaskName: build
    taskServiceAccountName: other
    taskPodTemplate: {nodeSelector: {disk: slow}}
    stepOverrides: [{name: compile, resources: {limits: {cpu: "1"}}}]
status:
  startTime: "2022-01-01T00:00:00Z"
  pipelineResults: [{name: digest, value: "sha256:0"}]
  taskRuns:
    deliver-1-build: {pipelineTaskName: build, status: {podName: p, taskResults: [{name: digest, value: "sha256:0"}]}}
  runs: {}
  childReferences: [{apiVersion: tekton.dev/v1beta1, kind: TaskRun, name: deliver-1-build, pipelineTaskName: build}]
  pipelineSpec:
    resources: [{name: source, type: git}]
    tasks: [{name: build, taskSpec: {steps: [{name: s, image: busybox, resources: {limits: {cpu: "1"}}}]}}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  annotations:
    tekton.dev/v1beta1Kept: '{"kind":"PipelineRun","fields":[{"at":["spec","pipelineRef"],"was":{"params":[{"name":"bundle","value":"registry/pipelines:1"},{"name":"name","value":"deliver"},{"name":"kind","value":"Pipeline"}],"resolver":"bundles"},"is":{"bundle":"registry/pipelines:1","name":"deliver"}},{"at":["spec"],"was":{"timeouts":{"pipeline":"1h"}},"is":{"timeout":"1h"}},{"at":["status","pipelineSpec"],"is":{"resources":[{"name":"source","type":"git"}]}}]}'
    tekton.dev/v1beta1Resources: '[{"name":"source","resourceRef":{"name":"git"}}]'
    tekton.dev/v1beta1Runs: '{}'
    tekton.dev/v1beta1TaskRuns: '{"deliver-1-build":{"pipelineTaskName":"build","status":{"podName":"p","taskResults":[{"name":"digest","value":"sha256:0"}]}}}'
  labels:
    a: b
  name: deliver-1
spec:
  pipelineRef:
    params:
    - name: bundle
      value: registry/pipelines:1
    - name: name
      value: deliver
    - name: kind
      value: Pipeline
    resolver: bundles
  taskRunSpecs:
  - pipelineTaskName: build
    podTemplate:
      nodeSelector:
        disk: slow
    serviceAccountName: other
    stepSpecs:
    - computeResources:
        limits:
          cpu: "1"
      name: compile
  taskRunTemplate:
    podTemplate:
      nodeSelector:
        disk: fast
    serviceAccountName: builder
  timeouts:
    pipeline: 1h
status:
  childReferences:
  - apiVersion: tekton.dev/v1beta1
    kind: TaskRun
    name: deliver-1-build
    pipelineTaskName: build
  pipelineSpec:
    tasks:
    - name: build
      taskSpec:
        steps:
        - computeResources:
            limits:
              cpu: "1"
          image: busybox
          name: s
  results:
  - name: digest
    value: sha256:0
  startTime: "2022-01-01T00:00:00Z"
