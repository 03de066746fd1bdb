# Results of steps in args, env and conditions, of all kinds, through a StepAction and
# into the task's results. A result that looks like a reference stays text.
apiVersion: tekton.dev/v1beta1
kind: StepAction
metadata: {name: check}
spec:
  image: busybox
  params: [{name: list, type: array}, {name: object, type: object, properties: {url: {}}}, {name: text}, {name: sly}]
  results: [{name: sum, type: object, properties: {"n": {}}}]
  env: [{name: TEXT, value: "<$(params.text)>"}, {name: SLY, value: $(params.sly)}]
  args: ["$(params.list[*])", "$(params.list[1])", $(params.object.url), $(params.sly)]
  script: |
    set -x
    [ "$#" = 6 ]
    [ "$1|$2|$3" = "a b|c|d" ]
    [ "$4|$5" = "c|example.com" ]
    [ "$TEXT" = '<some text>' ]
    [ "$SLY" = '$''(steps.make.results.text)' ]
    [ "$6" = "$SLY" ]
    echo '{"n":"6"}' > $(step.results.sum.path)
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {generateName: results-go-from-step-to-step-}
spec:
  taskSpec:
    results: [{name: sum, type: object, properties: {"n": {}}, value: $(steps.check.results.sum)}]
    steps:
    - name: make
      image: busybox
      results: [{name: list, type: array}, {name: object, type: object, properties: {url: {}}}, {name: text}, {name: sly}]
      script: |
        printf '$''(steps.make.results.text)' > $(step.results.sly.path)
        echo '["a b","c","d"]' > $(step.results.list.path)
        echo '{"url":"example.com"}' > $(step.results.object.path)
        printf 'some text' > $(step.results.text.path)
    - name: check
      ref: {name: check}
      params:
      - {name: list, value: "$(steps.make.results.list[*])"}
      - {name: object, value: "$(steps.make.results.object[*])"}
      - {name: text, value: $(steps.make.results.text)}
      - {name: sly, value: $(steps.make.results.sly)}
    - name: skipped
      image: busybox
      when: [{input: $(steps.make.results.text), operator: notin, values: [some text]}]
      script: exit 1
    - name: runs
      image: busybox
      when: [{input: "$(steps.check.results.sum.n)", operator: in, values: ["6"]}]
      script: touch /workspace/ran
    - name: did-run
      image: busybox
      script: test -f /workspace/ran
