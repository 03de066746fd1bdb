# There is no such Task. The server has been asked, the cache alone is not believed.
kind: TaskRun
metadata: {name: lost}
spec:
  taskRef: {name: nowhere}
