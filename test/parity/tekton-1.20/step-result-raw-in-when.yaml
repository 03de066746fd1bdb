# A step's when expression compares the text of a step result's file, on either side.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - name: write
      image: busybox
      results: [{name: quoted}, {name: nothing}, {name: list}, {name: map}, {name: lines}, {name: empty}]
      script: |
        printf '"v1.2"' > $(step.results.quoted.path)
        printf 'null' > $(step.results.nothing.path)
        printf '[ "a", "b" ]' > $(step.results.list.path)
        printf '{"z": "1", "a": "2"}\n' > $(step.results.map.path)
        printf ' one\ntwo\n' > $(step.results.lines.path)
        printf '""' > $(step.results.empty.path)
    - {name: unquoted, image: busybox, script: echo ran, when: [{input: $(steps.write.results.quoted), operator: in, values: [v1.2]}]}
    - {name: null-text, image: busybox, script: echo ran, when: [{input: $(steps.write.results.nothing), operator: in, values: ['null']}]}
    - {name: null-empty, image: busybox, script: echo ran, when: [{input: $(steps.write.results.nothing), operator: in, values: ['']}]}
    - {name: list-text, image: busybox, script: echo ran, when: [{input: $(steps.write.results.list), operator: in, values: ['[ "a", "b" ]']}]}
    - {name: in-values, image: busybox, script: echo ran, when: [{input: '""', operator: in, values: [$(steps.write.results.empty)]}]}
