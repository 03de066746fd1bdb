# Each built-in resolver lacks its required params.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: git}
spec:
  taskRef: {resolver: git}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: bundles}
spec:
  taskRef: {resolver: bundles}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: http}
spec:
  taskRef: {resolver: http}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: hub}
spec:
  taskRef: {resolver: hub}
