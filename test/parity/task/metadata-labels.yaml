# The run's labels win over the Task's, and the pod's managed-by is fixed.
apiVersion: tekton.dev/v1
kind: Task
metadata:
  name: task
  labels: {a: task, b: task, app.kubernetes.io/managed-by: Helm}
spec:
  steps:
  - name: show
    env:
    - name: SEEN_0
      valueFrom:
        fieldRef: {fieldPath: 'metadata.labels[''a'']'}
    - name: SEEN_1
      valueFrom:
        fieldRef: {fieldPath: 'metadata.labels[''b'']'}
    - name: SEEN_2
      valueFrom:
        fieldRef: {fieldPath: 'metadata.labels[''app.kubernetes.io/managed-by'']'}
    - name: SEEN_3
      valueFrom:
        fieldRef: {fieldPath: 'metadata.labels[''tekton.dev/task'']'}
    - name: SEEN_4
      valueFrom:
        fieldRef: {fieldPath: 'metadata.labels[''tekton.dev/taskRun'']'}
    image: busybox
    script: env | grep ^SEEN_
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: run
  labels: {b: run, app.kubernetes.io/managed-by: ci}
spec:
  taskRef: {name: task}
