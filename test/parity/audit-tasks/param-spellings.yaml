# Bracket spellings, context and workspace variables.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    params: [{name: a.b, default: x}]
    workspaces: [{name: w}, {name: o, optional: true}]
    steps:
    - {name: s, image: busybox, command: [echo, '$(params["a.b"])', "$(params['a.b'])", $(context.taskRun.name), $(context.taskRun.namespace), $(context.taskRun.uid), $(context.task.name), $(workspaces.w.bound), $(workspaces.o.bound), 'x$(workspaces.o.path)$(workspaces.w.claim)']}
