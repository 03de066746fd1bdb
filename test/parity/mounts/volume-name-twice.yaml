# The Task and the pod template of the first run both have a volume named cache. The second run's names are distinct.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: twice}
spec:
  podTemplate: {volumes: [{name: cache, emptyDir: {medium: Memory}}]}
  taskSpec:
    volumes: [{name: cache, emptyDir: {}}]
    steps: [{name: s, image: busybox, script: echo ran, volumeMounts: [{name: cache, mountPath: /cache}]}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: plain}
spec:
  podTemplate: {volumes: [{name: results, emptyDir: {medium: Memory}}]}
  taskSpec:
    volumes: [{name: workspace, emptyDir: {}}, {name: home, emptyDir: {}}]
    steps:
    - {name: a, image: busybox, workingDir: /r/out, script: "touch /workspace/own; stat -fc %T .", volumeMounts: [{name: workspace, mountPath: /workspace}, {name: results, mountPath: /r}]}
    - {name: b, image: busybox, script: "echo implicit: $(ls /workspace)"}
