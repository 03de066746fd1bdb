apiVersion: tekton.dev/v1
kind: Pipeline
metadata:
  annotations:
    c: d
    tekton.dev/signature: MEUCIGhRcxxTis+/0YgGan+fp4N5bRNgYUUNU0s03J1WOHr/AiEAqDhCZUopL02b8TWW8q/hiVtZRVV4o3QSZMauT/53DFw=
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
  - default:
    - a
    description: x
    enum:
    - x
    name: x
    properties:
      k:
        type: x
    type: x
  - name: ""
  results:
  - description: x
    name: x
    type: x
    value:
      k: v
  - description: ""
    name: ""
    value: []
  tasks:
  - description: x
    displayName: x
    matrix:
      include:
      - name: x
        params:
        - name: x
          value:
          - a
        - name: ""
          value:
            k: v
      - {}
      params:
      - name: x
        value: []
      - name: ""
        value: <a&é>
    name: x
    onError: x
    params:
    - name: x
      value:
      - a
    - name: ""
      value:
        k: v
    pipelineRef:
      apiVersion: x
      name: x
      params:
      - name: x
        value: []
      - name: ""
        value: <a&é>
      resolver: x
    pipelineSpec:
      description: x
    retries: 1
    runAfter:
    - x
    taskRef:
      apiVersion: x
      kind: x
      name: x
      params:
      - name: x
        value: []
      - name: ""
        value: <a&é>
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
      - computeResources: {}
        image: x
        name: ""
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
