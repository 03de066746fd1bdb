# A reference to a skipped step's result stays text.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      when: [{input: a, operator: in, values: [b]}]
      results: [{name: r}, {name: l, type: array}, {name: o, type: object, properties: {k: {type: string}}}]
      script: |
        true
    - name: show
      image: busybox
      args: ["x$(steps.a.results.r)", "$(steps.a.results.l[*])", "$(steps.a.results.l[1])", "$(steps.a.results.o.k)"]
      script: |
        printf "<%s>\n" "$@"
