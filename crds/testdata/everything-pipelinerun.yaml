# Every field of a PipelineRun that a TaskRun has not, once.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: everything
spec:
  pipelineRef:
    name: release
    apiVersion: tekton.dev/v1
    resolver: cluster
    params:
    - name: namespace
      value: library
  pipelineSpec:
    displayName: Release $(params.revision)
    description: Builds, tests and publishes.
    params:
    - name: revision
      type: string
      default: main
    workspaces:
    - name: source
      description: The source.
      optional: true
    tasks:
    - name: build
      displayName: Build
      description: Builds.
      taskRef:
        name: build
        kind: Task
        apiVersion: tekton.dev/v1
      when:
      - input: $(params.revision)
        operator: in
        values: [main]
      retries: 1
      timeout: 10m0s
      onError: continue
      params:
      - name: revision
        value: $(params.revision)
      workspaces:
      - name: source
        workspace: shared
        subPath: build
    - name: test
      runAfter: [build]
      matrix:
        params:
        - name: platform
          value: [linux, darwin]
        include:
        - name: old
          params:
          - name: platform
            value: plan9
      taskSpec:
        metadata:
          labels:
            team: red
          annotations:
            why: tests
        params:
        - name: platform
        steps:
        - image: golang
          script: go test ./...
    - name: wait
      taskSpec:
        apiVersion: example.com/v1
        kind: Wait
        spec:
          duration: 10s
          deep: [{a: 1}]
    - name: nested
      pipelineRef:
        name: other
    - name: nested-spec
      pipelineSpec:
        tasks:
        - name: inner
          taskRef:
            name: build
    finally:
    - name: report
      taskRef:
        name: report
      artifacts:
        inputs: [{name: image, from: tasks.build.outputs.image}]
    artifacts:
      inputs: [{name: source}]
      outputs: [{name: image, description: The image., from: tasks.build.outputs.image}]
    results:
    - name: digest
      type: string
      description: Of the image.
      value: $(tasks.build.results.digest)
  params:
  - name: revision
    value: main
  status: PipelineRunPending
  timeouts:
    pipeline: 1h0m0s
    tasks: 50m0s
    finally: 10m0s
  taskRunTemplate:
    serviceAccountName: builder
    podTemplate:
      schedulerName: default-scheduler
  workspaces:
  - name: source
    emptyDir: {}
  taskRunSpecs:
  - pipelineTaskName: build
    serviceAccountName: publisher
    podTemplate:
      hostNetwork: true
    stepSpecs:
    - name: build
      computeResources:
        requests:
          cpu: "1"
    sidecarSpecs:
    - name: database
      computeResources:
        requests:
          cpu: "1"
    metadata:
      labels:
        a: b
    computeResources:
      requests:
        cpu: "2"
    timeout: 5m0s
  managedBy: tekton.dev/pipeline
  artifacts:
    inputs: [{name: source, values: [{uri: example.com/source}]}]
status:
  artifacts:
    outputs: [{name: image}]
  observedGeneration: 3
  annotations:
    a: b
  conditions:
  - type: Succeeded
    status: "True"
    lastTransitionTime: "2026-01-02T03:04:05Z"
    reason: Completed
    message: 'Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 1'
  startTime: "2026-01-02T03:03:05Z"
  finallyStartTime: "2026-01-02T03:04:00Z"
  completionTime: "2026-01-02T03:04:05Z"
  results:
  - name: digest
    value: sha256:1234
  pipelineSpec:
    tasks:
    - name: build
      taskRef:
        name: build
  skippedTasks:
  - name: wait
    reason: When Expressions evaluated to false
    whenExpressions:
    - input: main
      operator: in
      values: [next]
  childReferences:
  - apiVersion: tekton.dev/v1
    kind: TaskRun
    name: everything-build
    displayName: Build
    pipelineTaskName: build
    whenExpressions:
    - input: main
      operator: in
      values: [main]
  provenance:
    refSource:
      uri: https://example.com/pipelines
    featureFlags:
      enableProvenanceInStatus: true
  spanContext:
    traceparent: 00-1-2-01
