# The Task is in another namespace, and the run refers to it by the cluster resolver.
kind: Task
metadata: {name: build, namespace: shared, uid: of-the-task, labels: {team: a}}
spec: {steps: [{image: x, script: "echo $(context.task.name)"}]}
---
kind: TaskRun
metadata: {name: borrowed}
spec:
  taskRef: {resolver: cluster, params: [{name: kind, value: task}, {name: name, value: build}, {name: namespace, value: shared}]}
