# An array or object step result without an index or key is the text of its file. With one, it is the decoded element.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - name: write
      image: busybox
      results: [{name: list, type: array}, {name: map, type: object, properties: {z: {type: string}, a: {type: string}}}]
      script: |
        printf '[ "a", "\\"b\\"" ]' > $(step.results.list.path)
        printf '{"z": "1", "a": "null"}\n' > $(step.results.map.path)
    - name: read
      image: busybox
      command: [sh, -c, 'printf "<%s>" "$@" | tr "\n" "|"', sh]
      args: [$(steps.write.results.list), $(steps.write.results.map), '$(steps.write.results.list[1])', $(steps.write.results.map.a)]
