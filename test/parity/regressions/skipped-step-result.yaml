# when / env of a step refer to the result of a skipped step
# Right: every run ends Succeeded=True
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: in-when
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      when:
      - input: a
        operator: in
        values:
        - b
      results:
      - name: r
      script: printf go > $(step.results.r.path)
    - name: b
      image: busybox
      when:
      - input: $(steps.a.results.r)
        operator: in
        values:
        - go
      script: 'false'
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: in-env
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      when:
      - input: a
        operator: in
        values:
        - b
      results:
      - name: r
      script: printf go > $(step.results.r.path)
    - name: b
      image: busybox
      env:
      - name: R
        value: $(steps.a.results.r)
      script: 'true'
