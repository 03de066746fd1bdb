# A v1beta1 reference has bundle.
apiVersion: tekton.dev/v1beta1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef: {name: t, bundle: "127.0.0.1:1/tasks"}
