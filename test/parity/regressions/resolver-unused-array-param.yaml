# The cluster resolver gets an array param that it does not use.
# Right (Tekton): the param is ignored, and the step prints "ran".
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec: {steps: [{name: s, image: busybox, script: echo ran}]}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: r}
spec:
  taskRef:
    resolver: cluster
    params:
    - {name: kind, value: task}
    - {name: name, value: t}
    - {name: namespace, value: $(context.taskRun.namespace)}
    - {name: tags, value: [build]}
