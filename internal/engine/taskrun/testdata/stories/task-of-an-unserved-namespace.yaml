# The controller serves one namespace, and the Task is in another.
kind: Config
namespace: default
---
kind: Task
metadata: {name: build, namespace: shared, uid: of-the-task}
spec: {steps: [{image: x, script: "echo $(context.task.name)"}]}
---
kind: TaskRun
metadata: {name: borrowed}
spec:
  taskRef: {resolver: cluster, params: [{name: kind, value: task}, {name: name, value: build}, {name: namespace, value: shared}]}
