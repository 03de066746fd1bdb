# In env and inside a longer value, a step result is the text of its file.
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
      image: busybox
      env:
      - {name: QUOTED, value: $(steps.write.results.quoted)}
      - {name: NOTHING, value: $(steps.write.results.nothing)}
      - {name: LIST, value: $(steps.write.results.list)}
      - {name: MAP, value: $(steps.write.results.map)}
      - {name: LINES, value: $(steps.write.results.lines)}
      - {name: EMPTY, value: $(steps.write.results.empty)}
      - {name: JOINED, value: $(steps.write.results.quoted)+$(steps.write.results.nothing)}
      script: printf '<%s>' "$QUOTED" "$NOTHING" "$LIST" "$MAP" "$LINES" "$EMPTY" "$JOINED" | tr '\n' '|'
