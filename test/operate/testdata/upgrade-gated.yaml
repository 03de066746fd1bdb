# Each run waits for a custom task, so its second task starts after the upgrade.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: work}
spec: {steps: [{name: s, image: busybox, script: echo ok}]}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: f-relwd
spec:
  pipelineSpec:
    description: about f-relwd
    tasks:
    - name: gate
      taskRef:
        apiVersion: example.dev/v1
        kind: Approval
    - name: b
      runAfter:
      - gate
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: echo ok
          workingDir: src
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: f-wdowner
spec:
  pipelineSpec:
    description: about f-wdowner
    tasks:
    - name: gate
      taskRef:
        apiVersion: example.dev/v1
        kind: Approval
    - name: b
      runAfter:
      - gate
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: touch x
          workingDir: $(workspaces.ws.path)/build
          securityContext:
            runAsUser: 1000
        workspaces:
        - name: ws
      workspaces:
      - name: ws
    workspaces:
    - name: ws
  workspaces:
  - name: ws
    volumeClaimTemplate:
      spec:
        accessModes:
        - ReadWriteOnce
        resources:
          requests:
            storage: 1Mi
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: f-annot
  annotations:
    millrace.dev/retry: '3'
spec:
  pipelineSpec:
    description: about f-annot
    tasks:
    - name: gate
      taskRef:
        apiVersion: example.dev/v1
        kind: Approval
    - name: b
      runAfter:
      - gate
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: echo ok
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: f-annot-pre
  annotations:
    millrace.dev/preview-url: x
spec:
  pipelineSpec:
    description: about f-annot-pre
    tasks:
    - name: gate
      taskRef:
        apiVersion: example.dev/v1
        kind: Approval
    - name: b
      runAfter:
      - gate
      taskSpec:
        steps:
        - name: s
          image: busybox
          script: echo ok
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: f-resolver
spec:
  pipelineSpec:
    description: about f-resolver
    tasks:
    - name: gate
      taskRef:
        apiVersion: example.dev/v1
        kind: Approval
    - name: b
      taskRef:
        resolver: cluster
        params:
        - name: name
          value: work
        - name: kind
          value: task
      runAfter:
      - gate
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: f-stray
spec:
  pipelineSpec:
    description: about f-stray
    tasks:
    - name: gate
      taskRef:
        apiVersion: example.dev/v1
        kind: Approval
    - name: b
      runAfter:
      - gate
      taskRef:
        resolver: bundles
        params:
        - name: bundle
          value: 10.99.0.1:5000/bundle:1
        - name: name
          value: stray
        - name: kind
          value: task
