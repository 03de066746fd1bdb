# A StepAction's param gets the text of a step result's file.
apiVersion: tekton.dev/v1
kind: StepAction
metadata: {name: show}
spec:
  params: [{name: quoted}, {name: nothing}, {name: list}, {name: map}]
  image: busybox
  env: [{name: QUOTED, value: $(params.quoted)}]
  command: [sh, -c, 'printf "<%s>" "$QUOTED" "$@" | tr "\n" "|"', sh]
  args: [$(params.nothing), $(params.list), $(params.map)]
---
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
    - name: read
      ref: {name: show}
      params:
      - {name: quoted, value: $(steps.write.results.quoted)}
      - {name: nothing, value: $(steps.write.results.nothing)}
      - {name: list, value: $(steps.write.results.list)}
      - {name: map, value: $(steps.write.results.map)}
