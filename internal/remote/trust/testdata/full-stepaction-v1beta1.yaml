apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata:
  annotations:
    c: d
    tekton.dev/signature: MEUCIDgbXqftotspPLqYhTMzNue/RkuKOkq3DN1iINTkf3o2AiEAy9qUL4KJl5BZgiyi2ZYeP1THbXnZxoPfN8xpQv7ol/s=
  generateName: g
  labels:
    a: b
  name: signed
  namespace: ns
spec:
  args:
  - x
  command:
  - x
  description: x
  env:
  - name: A
    value: b
  image: x
  params:
  - default: []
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
    properties:
      k:
        type: x
    type: x
  - name: ""
  script: x
  securityContext:
    privileged: false
    runAsNonRoot: true
  volumeMounts:
  - mountPath: /v
    name: v
  workingDir: x
