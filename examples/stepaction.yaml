# A reusable step with a param and a result. The next step and the task's result use its value.
apiVersion: tekton.dev/v1
kind: StepAction
metadata:
  name: measure
spec:
  image: busybox
  params:
  - name: text
  results:
  - name: length
  env:
  - name: TEXT
    value: $(params.text)
  script: printf %s "$TEXT" | wc -c | tr -d '\n' > $(step.results.length.path)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: stepaction-
spec:
  params:
  - name: text
    value: how long is this?
  taskSpec:
    results:
    - name: length
      value: $(steps.measure.results.length)
    steps:
    - name: measure
      ref:
        name: measure
      params:
      - name: text
        value: $(params.text)
    - name: judge
      image: busybox
      when:
      - input: $(steps.measure.results.length)
        operator: notin
        values: ["0"]
      env:
      - name: LENGTH
        value: $(steps.measure.results.length)
      script: echo "it has $LENGTH bytes"
