# A task result takes its value from a step result that is a JSON string, null or has newlines.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    results:
    - {name: out-quoted, value: $(steps.write.results.quoted)}
    - {name: out-nothing, value: $(steps.write.results.nothing)}
    - {name: out-lines, value: $(steps.write.results.lines)}
    - {name: out-empty, value: $(steps.write.results.empty)}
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
