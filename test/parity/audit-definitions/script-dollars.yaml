# A script keeps its dollar signs when it is passed as arguments.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskSpec:
    steps:
    - name: s
      image: busybox
      env: [{name: NAME, value: expanded}]
      script: |
        echo '$(NAME) $$(NAME) $$ $$$'
