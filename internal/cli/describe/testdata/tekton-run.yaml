# Tekton ran these PipelineRuns. tekton-run.json holds the objects that it left, without unused fields.
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: release}
spec:
  params: [{name: branch, value: fix-login}]
  pipelineSpec:
    params: [{name: branch}]
    tasks:
    - name: clone
      taskSpec:
        results: [{name: commit}]
        steps: [{name: fetch, image: busybox, script: "sleep 2; printf 4f2a9c1 >$(results.commit.path)"}]
    - name: lint
      runAfter: [clone]
      onError: continue
      taskSpec:
        steps: [{name: vet, image: busybox, script: "echo 'main.go:12: unused variable'; exit 2"}]
    - name: test
      params: [{name: commit, value: $(tasks.clone.results.commit)}]
      retries: 1
      matrix: {params: [{name: db, value: [mysql, postgres]}]}
      taskSpec:
        params: [{name: db}, {name: commit}]
        steps:
        - {name: build, image: busybox, script: "sleep 2"}
        - {name: unit, image: busybox, script: "seq 20; sleep 1; [ $(params.db) = mysql ] || { echo FAIL TestLogin; exit 3; }"}
        - {name: report, image: busybox, script: "true"}
    - name: docs
      runAfter: [clone]
      when: [{input: $(params.branch), operator: in, values: [main]}]
      taskSpec:
        steps: [{name: publish, image: busybox, script: "true"}]
    - name: deploy
      runAfter: [test]
      taskSpec:
        steps: [{name: apply, image: busybox, script: "true"}]
    finally:
    - name: notify
      taskSpec:
        steps: [{name: send, image: busybox, script: "true"}]
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: stuck}
spec:
  timeouts: {pipeline: 25s}
  pipelineSpec:
    tasks:
    - name: slow
      taskSpec:
        steps: [{name: first, image: busybox, script: "true"}, {name: hang, image: busybox, script: "sleep 600"}, {name: last, image: busybox, script: "true"}]
    - name: huge
      taskSpec:
        steps: [{name: run, image: busybox, script: "true", computeResources: {requests: {cpu: "900"}}}]
    - name: unmounted
      taskSpec:
        volumes: [{name: v, configMap: {name: missing}}]
        steps: [{name: run, image: busybox, script: "true", volumeMounts: [{name: v, mountPath: /v}]}]
    - name: after
      runAfter: [slow]
      taskSpec:
        steps: [{name: run, image: busybox, script: "true"}]
