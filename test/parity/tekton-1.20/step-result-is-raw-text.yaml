# A step result without an index or key is the text of its file, with any quotes and final newline.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: raw}
spec:
  podTemplate: {securityContext: {runAsUser: 65532}}
  taskSpec:
    steps:
    - name: write
      image: busybox
      results: [{name: quoted}, {name: escaped}, {name: nothing}, {name: number}]
      script: |
        printf '"v1.2"' > $(step.results.quoted.path)
        printf '"a\\tb"\n' > $(step.results.escaped.path)
        printf 'null' > $(step.results.nothing.path)
        printf '1.50' > $(step.results.number.path)
    - name: read
      image: busybox
      command: [printf, '<%s>\n']
      args: [$(steps.write.results.quoted), $(steps.write.results.escaped), $(steps.write.results.nothing), $(steps.write.results.number)]
    - name: guarded
      image: busybox
      when: [{input: $(steps.write.results.quoted), operator: in, values: ['"v1.2"']}]
      script: echo ran
