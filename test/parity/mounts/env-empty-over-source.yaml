# A step sets an empty value over the stepTemplate's valueFrom. The source is used. In the second run, it is missing.
apiVersion: v1
kind: ConfigMap
metadata: {name: present}
data: {k: from-source}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: present}
spec:
  taskSpec:
    stepTemplate: {env: [{name: A, valueFrom: {configMapKeyRef: {name: present, key: k}}}]}
    steps: [{name: s, image: busybox, env: [{name: A, value: ""}], script: 'echo "[${A-unset}]"'}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: absent}
spec:
  taskSpec:
    stepTemplate: {env: [{name: A, valueFrom: {configMapKeyRef: {name: absent, key: k}}}]}
    steps: [{name: s, image: busybox, env: [{name: A, value: ""}], script: 'echo "[${A-unset}]"'}]
