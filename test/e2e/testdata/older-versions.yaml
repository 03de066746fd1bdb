# Written for v1beta1, as most of what people have published is, with names that v1 has
# others for, and with fields that it has none for and that mean nothing by now.
apiVersion: tekton.dev/v1beta1
kind: Task
metadata:
  name: greet
spec:
  params:
  - name: whom
    type: string
  results:
  - name: greeting
  stepTemplate:
    resources: {requests: {cpu: 10m}}
  steps:
  - name: greet
    image: busybox
    resources: {limits: {memory: 64Mi}}
    tty: true
    env:
    - {name: WHOM, value: $(params.whom)}
    script: |
      printf 'hello %s' "$WHOM" > $(results.greeting.path)
---
apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata:
  name: greet
spec:
  taskRef: {name: greet}
  params: [{name: whom, value: world}]
  stepOverrides:
  - name: greet
    resources: {limits: {memory: 32Mi}}
---
apiVersion: tekton.dev/v1beta1
kind: PipelineRun
metadata:
  name: greet-two
spec:
  serviceAccountName: default
  timeout: 5m
  podTemplate:
    securityContext: {runAsUser: 0}
  pipelineSpec:
    tasks:
    - name: first
      taskRef: {name: greet}
      params: [{name: whom, value: you}]
    - name: second
      params: [{name: greeting, value: $(tasks.first.results.greeting)}]
      taskSpec:
        params: [{name: greeting}]
        steps:
        - name: compare
          image: busybox
          resources: {requests: {cpu: 10m}}
          script: |
            [ "$(params.greeting)" = 'hello you' ]
  taskRunSpecs:
  - pipelineTaskName: second
    taskServiceAccountName: default
