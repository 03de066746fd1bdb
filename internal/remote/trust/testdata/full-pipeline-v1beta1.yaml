apiVersion: tekton.dev/v1beta1
kind: Pipeline
metadata:
  annotations:
    c: d
    tekton.dev/signature: MEUCIQCb0BdwzBGrwgqkYrsXiYWOEd3fwz96JkBHbCNycdG6+wIgR3AdW4L9U48LGDnf0YdtS6ST87m4kBEs6O7osphccMc=
  generateName: g
  labels:
    a: b
  name: signed
  namespace: ns
spec:
  description: x
  displayName: x
  finally:
  - description: x
  - {}
  params:
  - default: <a&é>
    description: x
    enum:
    - x
    name: x
    properties:
      k:
        type: x
    type: x
  - name: ""
  resources:
  - name: x
    optional: true
    type: x
  - name: ""
    type: ""
  results:
  - description: x
    name: x
    type: x
    value:
    - a
  - description: ""
    name: ""
    value:
      k: v
  tasks:
  - description: x
    displayName: x
    matrix:
      include:
      - name: x
        params:
        - name: x
          value: <a&é>
        - name: ""
          value:
          - a
      - {}
      params:
      - name: x
        value:
          k: v
      - name: ""
        value: []
    name: x
    onError: x
    params:
    - name: x
      value: <a&é>
    - name: ""
      value:
      - a
    pipelineRef:
      apiVersion: x
      bundle: x
      name: x
      params:
      - name: x
        value:
          k: v
      - name: ""
        value: []
      resolver: x
    pipelineSpec:
      description: x
    resources:
      inputs:
      - from:
        - x
        name: x
        resource: x
      - name: ""
        resource: ""
      outputs:
      - name: x
        resource: x
      - name: ""
        resource: ""
    retries: 1
    runAfter:
    - x
    taskRef:
      apiVersion: x
      bundle: x
      kind: x
      name: x
      params:
      - name: x
        value:
          k: v
      - name: ""
        value: []
      resolver: x
    taskSpec:
      apiVersion: x
      kind: x
      metadata:
        annotations:
          k: x
        labels:
          k: x
      spec:
        a: 1
        b: <
      steps:
      - image: x
        name: ""
        resources: {}
    timeout: 1m30s
    when:
    - cel: x
      input: x
      operator: x
      values:
      - x
    - {}
    workspaces:
    - name: x
      subPath: x
      workspace: x
    - name: ""
  - {}
  workspaces:
  - description: x
    name: x
    optional: true
  - name: ""
