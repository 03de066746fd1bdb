apiVersion: tekton.dev/v1beta1
kind: Task
metadata:
  name: build
  annotations: {example.com/owner: team-a}
spec:
  resources:
    inputs: [{name: source, type: git}]
  params: [{name: path, default: .}]
  stepTemplate:
    name: unused
    resources: {requests: {cpu: 100m}}
  steps:
  - name: compile
    image: golang
    resources: {limits: {memory: 1Gi}}
    ports: [{containerPort: 8080}]
    tty: true
  - name: test
    image: golang
    resources: {}
  sidecars:
  - name: db
    image: postgres
    resources: {requests: {cpu: "1"}}
    ports: [{containerPort: 5432}]
---
apiVersion: tekton.dev/v1
kind: Task
metadata:
  annotations:
    example.com/owner: team-a
    tekton.dev/v1beta1Kept: '{"kind":"Task","fields":[{"at":["spec","stepTemplate"],"is":{"name":"unused"}},{"at":["spec","steps",{"name":"compile"}],"is":{"ports":[{"containerPort":8080}],"tty":true}}]}'
    tekton.dev/v1beta1Resources: '{"inputs":[{"name":"source","type":"git"}]}'
  name: build
spec:
  params:
  - default: .
    name: path
  sidecars:
  - computeResources:
      requests:
        cpu: "1"
    image: postgres
    name: db
    ports:
    - containerPort: 5432
  stepTemplate:
    computeResources:
      requests:
        cpu: 100m
  steps:
  - computeResources:
      limits:
        memory: 1Gi
    image: golang
    name: compile
  - computeResources: {}
    image: golang
    name: test
