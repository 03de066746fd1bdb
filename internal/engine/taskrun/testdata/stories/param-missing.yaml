kind: Task
metadata: {name: greet}
spec:
  params:
  - {name: who}
  - {name: how}
  steps:
  - {name: a, image: busybox, script: "echo $(params.who)"}
---
kind: TaskRun
metadata: {name: nobody}
spec:
  taskRef: {name: greet}
  params:
  - {name: how, value: loud}
