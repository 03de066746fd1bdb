# A missing key of an object result is empty.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  taskSpec:
    steps:
    - name: a
      image: busybox
      results: [{name: r, type: object, properties: {k: {type: string}, m: {type: string}}}]
      script: |
        printf '{"k": "v"}' > $(step.results.r.path)
    - name: show
      image: busybox
      args: ["$(steps.a.results.r.k)", "$(steps.a.results.r.m)"]
      script: |
        printf "<%s>\n" "$@"
