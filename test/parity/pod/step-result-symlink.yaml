# A step result may link to a workspace file.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: r
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    results: [{name: r, value: "$(steps.a.results.r)"}]
    workspaces: [{name: w, mountPath: /data}]
    steps:
    - name: a
      image: busybox
      results: [{name: r}]
      script: |
        printf x > /data/f
        ln -s /data/f $(step.results.r.path)
    - name: show
      image: busybox
      args: ["$(steps.a.results.r)"]
      script: |
        printf "<%s>\n" "$@"
