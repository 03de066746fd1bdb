apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata: {name: build-1}
spec:
  taskRef: {name: build, bundle: "registry/tasks:1", kind: Task}
  serviceAccountName: builder
  timeout: 10m
  debug: {breakpoint: [onFailure]}
  stepOverrides: [{name: compile, resources: {limits: {memory: 2Gi}}}]
  sidecarOverrides: [{name: db, resources: {requests: {cpu: "2"}}}]
status:
  podName: build-1-pod
  conditions: [{type: Succeeded, status: "True"}]
  taskResults: [{name: digest, type: string, value: "sha256:0"}]
  resourcesResult: [{key: digest, value: "sha256:0", resourceRef: {name: image}}]
  cloudEvents: [{target: "http://sink", status: {condition: Sent, message: "", retryCount: 1}}]
  provenance: {configSource: {uri: "git+https://x"}, featureFlags: {EnableAPIFields: beta}}
  taskSpec:
    steps: [{name: compile, image: golang, resources: {limits: {memory: 2Gi}}, stdin: true}]
  retriesStatus:
  - podName: build-1-pod-0
    taskResults: [{name: digest, value: ""}]
    taskSpec: {steps: [{name: compile, image: golang, resources: {}}]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  annotations:
    tekton.dev/v1beta1CloudEvents: '[{"status":{"condition":"Sent","message":"","retryCount":1},"target":"http://sink"}]'
    tekton.dev/v1beta1Kept: '{"kind":"TaskRun","fields":[{"at":["spec","debug"],"is":{"breakpoint":["onFailure"]}},{"at":["spec","taskRef"],"was":{"params":[{"name":"bundle","value":"registry/tasks:1"},{"name":"name","value":"build"},{"name":"kind","value":"Task"}],"resolver":"bundles"},"is":{"bundle":"registry/tasks:1","name":"build"}},{"at":["status","provenance"],"is":{"configSource":{"uri":"git+https://x"}}},{"at":["status","taskSpec","steps",{"name":"compile"}],"is":{"stdin":true}}]}'
    tekton.dev/v1beta1ResourcesResult: '[{"key":"digest","resourceRef":{"name":"image"},"value":"sha256:0"}]'
  name: build-1
spec:
  debug: {}
  serviceAccountName: builder
  sidecarSpecs:
  - computeResources:
      requests:
        cpu: "2"
    name: db
  stepSpecs:
  - computeResources:
      limits:
        memory: 2Gi
    name: compile
  taskRef:
    kind: Task
    params:
    - name: bundle
      value: registry/tasks:1
    - name: name
      value: build
    - name: kind
      value: Task
    resolver: bundles
  timeout: 10m
status:
  conditions:
  - status: "True"
    type: Succeeded
  podName: build-1-pod
  provenance:
    featureFlags:
      EnableAPIFields: beta
  results:
  - name: digest
    type: string
    value: sha256:0
  retriesStatus:
  - podName: build-1-pod-0
    results:
    - name: digest
      value: ""
    taskSpec:
      steps:
      - computeResources: {}
        image: golang
        name: compile
  taskSpec:
    steps:
    - computeResources:
        limits:
          memory: 2Gi
      image: golang
      name: compile
