# Admission accepts these runs, but their pods would be invalid.
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: sidecar-name}
spec:
  taskSpec:
    sidecars: [{name: Upper, image: busybox, command: ["true"]}]
    steps: [{name: s, image: busybox, script: echo ran}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: sidecar-twice}
spec:
  taskSpec:
    sidecars: [{name: a, image: busybox, command: ["true"]}, {name: a, image: busybox, command: ["true"]}]
    steps: [{name: s, image: busybox, script: echo ran}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: step-twice}
spec:
  taskSpec:
    steps: [{name: unnamed-1, image: busybox, script: echo ran}, {image: busybox, script: echo ran}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: request-over-limit}
spec:
  taskSpec:
    steps: [{name: s, image: busybox, script: echo ran, computeResources: {requests: {cpu: 200m}, limits: {cpu: 100m}}}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: sidecar-workspace}
spec:
  workspaces: [{name: w, emptyDir: {}}]
  taskSpec:
    workspaces: [{name: w}]
    volumes: [{name: v, emptyDir: {}}]
    sidecars: [{name: a, image: busybox, command: ["true"], workspaces: [{name: w, mountPath: /x}], volumeMounts: [{name: v, mountPath: /x}]}]
    steps: [{name: s, image: busybox, script: echo ran}]
