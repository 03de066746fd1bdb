apiVersion: tekton.dev/v1beta1
kind: Pipeline
metadata: {name: deliver}
spec:
  resources: [{name: source, type: git}]
  tasks:
  - name: build
    taskRef: {name: build, bundle: "registry/tasks:1"}
    resources: {inputs: [{name: source, resource: source}]}
    when: [{input: a, operator: in, values: [a]}]
  - name: inline
    runAfter: [build]
    taskSpec:
      metadata: {labels: {a: b}}
      steps: [{name: s, image: busybox, resources: {limits: {cpu: "1"}}, livenessProbe: {exec: {command: [ls]}}}]
  - name: fetched
    taskRef: {resolver: git, resource: [{name: url, value: "https://x"}]}
  - name: approved
    taskRef: {apiVersion: example.com/v1, kind: Approval}
  finally:
  - name: report
    taskSpec: {apiVersion: example.com/v1, kind: Report, spec: {resources: untouched}}
  - name: nested
    pipelineSpec:
      tasks: [{name: a, taskSpec: {steps: [{image: busybox, resources: {}}]}}]
---
apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  annotations:
    tekton.dev/v1beta1Kept: '{"kind":"Pipeline","fields":[{"at":["spec","tasks",{"name":"build"},"taskRef"],"was":{"params":[{"name":"bundle","value":"registry/tasks:1"},{"name":"name","value":"build"},{"name":"kind","value":"Task"}],"resolver":"bundles"},"is":{"bundle":"registry/tasks:1","name":"build"}},{"at":["spec","tasks",{"name":"build"}],"is":{"resources":{"inputs":[{"name":"source","resource":"source"}]}}},{"at":["spec","tasks",{"name":"inline"},"taskSpec","steps",{"name":"s"}],"is":{"livenessProbe":{"exec":{"command":["ls"]}}}},{"at":["spec","tasks",{"name":"fetched"},"taskRef"],"was":{"params":[{"name":"url","value":"https://x"}]},"is":{"resource":[{"name":"url","value":"https://x"}]}}]}'
    tekton.dev/v1beta1Resources: '[{"name":"source","type":"git"}]'
  name: deliver
spec:
  finally:
  - name: report
    taskSpec:
      apiVersion: example.com/v1
      kind: Report
      spec:
        resources: untouched
  - name: nested
    pipelineSpec:
      tasks:
      - name: a
        taskSpec:
          steps:
          - computeResources: {}
            image: busybox
  tasks:
  - name: build
    taskRef:
      params:
      - name: bundle
        value: registry/tasks:1
      - name: name
        value: build
      - name: kind
        value: Task
      resolver: bundles
    when:
    - input: a
      operator: in
      values:
      - a
  - name: inline
    runAfter:
    - build
    taskSpec:
      metadata:
        labels:
          a: b
      steps:
      - computeResources:
          limits:
            cpu: "1"
        image: busybox
        name: s
  - name: fetched
    taskRef:
      params:
      - name: url
        value: https://x
      resolver: git
  - name: approved
    taskRef:
      apiVersion: example.com/v1
      kind: Approval
