# Results and Chains annotations reach the pod.
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: task
  annotations: {results.tekton.dev/a: task, chains.tekton.dev/b: task, app.kubernetes.io/managed-by: Helm}
spec:
  steps:
  - name: show
    env:
    - name: SEEN_0
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''results.tekton.dev/a'']'}
    - name: SEEN_1
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''chains.tekton.dev/b'']'}
    - name: SEEN_2
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''results.tekton.dev/c'']'}
    - name: SEEN_3
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''app.kubernetes.io/managed-by'']'}
    image: busybox
    script: env | grep ^SEEN_
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: run
  annotations: {results.tekton.dev/c: run}
spec:
  taskRef: {name: task}
