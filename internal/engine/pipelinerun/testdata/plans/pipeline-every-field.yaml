apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: release}
spec:
  displayName: Release of $(params.revision)
  description: Builds and tests.
  params: [{name: revision, type: string, description: what, default: main}, {name: platforms, type: array, default: [linux, darwin]}]
  workspaces: [{name: shared, description: the source}, {name: cache, description: if any, optional: true}]
  tasks:
  - name: build
    displayName: Build of $(params.revision)
    description: builds
    taskRef: {apiVersion: tekton.dev/v1, kind: Task, name: build}
    retries: 1
    timeout: 5m
    params: [{name: revision, value: $(params.revision)}]
    workspaces: [{name: source, workspace: shared, subPath: $(params.revision)}]
  - name: test
    runAfter: [build]
    onError: continue
    when: [{input: $(tasks.build.results.digest), operator: notin, values: [none]}]
    matrix:
      params: [{name: platform, value: ["$(params.platforms[*])"]}]
      include: [{name: extra, params: [{name: platform, value: linux}, {name: race, value: "yes"}]}]
    taskSpec:
      displayName: Test
      description: tests
      metadata: {labels: {team: a}, annotations: {why: tests}}
      params: [{name: platform}, {name: race, default: "no"}]
      results: [{name: covered, description: how much}]
      stepTemplate: {env: [{name: CI, value: "yes"}]}
      volumes: [{name: tmp, emptyDir: {}}]
      workspaces: [{name: shared}]
      sidecars: [{name: db, image: postgres}]
      steps: [{image: golang, script: go test}]
  - name: wait
    workspaces: [{name: scratch, workspace: shared}]
    taskSpec: {apiVersion: example.dev/v1, kind: Wait, metadata: {labels: {team: b}}, spec: {duration: 1s}}
  finally:
  - name: report
    params: [{name: status, value: $(tasks.status)}]
    taskSpec: {params: [{name: status}], steps: [{image: x, script: echo}]}
  results: [{name: digest, type: string, description: of the image, value: $(tasks.build.results.digest)}]
---
kind: Task
metadata: {name: build}
spec: {params: [{name: revision}], workspaces: [{name: source}], results: [{name: digest}], steps: [{image: x, script: x}]}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: run}
spec:
  pipelineRef: {apiVersion: tekton.dev/v1, name: release}
  params: [{name: revision, value: next}]
  timeouts: {pipeline: 1h, tasks: 50m, finally: 10m}
  workspaces: [{name: shared, persistentVolumeClaim: {claimName: shared}}]
---
kind: Moment
at: 5s
say: the image is built, and the wait is over
end: {run-build: {reason: Succeeded, results: {digest: sha256}}, run-wait: {reason: Succeeded}}
---
kind: Moment
at: 9s
say: one of the tests fails, which the pipeline ignores
end: {run-test-0: {reason: StepFailed}, run-test-1: {reason: Succeeded}}
---
kind: Moment
at: 12s
say: all of it is over
end: {run-report: {reason: Succeeded}}
