# The pipeline in the README's picture. The param "scale" multiplies the time that each step takes.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: work}
spec:
  params: [{name: scale}, {name: seconds}]
  steps:
  - name: run
    image: busybox
    env: [{name: SCALE, value: $(params.scale)}, {name: BASE, value: $(params.seconds)}]
    script: sleep $((SCALE * BASE))
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: release}
spec:
  params: [{name: scale, default: "0"}]
  tasks:
  - name: clone
    taskRef: {name: work}
    params: [{name: scale, value: $(params.scale)}, {name: seconds, value: "4"}]
  - name: lint
    runAfter: [clone]
    taskRef: {name: work}
    params: [{name: scale, value: $(params.scale)}, {name: seconds, value: "6"}]
  - name: build
    runAfter: [clone]
    taskRef: {name: work}
    params: [{name: scale, value: $(params.scale)}, {name: seconds, value: "14"}]
  - name: test
    runAfter: [build, lint]
    taskSpec:
      steps:
      - name: unit
        image: busybox
        env: [{name: SCALE, value: $(params.scale)}]
        script: |
          sleep $((SCALE * 9))
          echo "--- FAIL: TestTotal"
          echo "    cart_test.go:41: got 19.98, want 19.99"
          exit 1
  - name: deploy
    runAfter: [test]
    taskRef: {name: work}
    params: [{name: scale, value: $(params.scale)}, {name: seconds, value: "1"}]
