# A pod as the first release created it: native sidecars, shared run volume.
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pipeline.tekton.dev/release: abc1234
    tekton.dev/ready: READY
  labels:
    app.kubernetes.io/managed-by: tekton-pipelines
    tekton.dev/taskRun: accompanied
    tekton.dev/taskRunUID: 11111111-2222-3333-4444-555555555555
  name: accompanied-pod
  namespace: default
  ownerReferences:
  - apiVersion: tekton.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: TaskRun
    name: accompanied
    uid: 11111111-2222-3333-4444-555555555555
spec:
  activeDeadlineSeconds: 5400
  containers:
  - args:
    - -post_file
    - /tekton/run/0/out
    - -termination_path
    - /tekton/termination
    - -step_metadata_dir
    - /tekton/steps/step-ask
    - -script
    - |-
      #!/bin/sh
      set -e
      cat /workspace/shared/ready
    - -script_file
    - /tekton/scripts/script-0
    - -entrypoint
    - /tekton/scripts/script-0
    - --
    command:
    - /tekton/bin/entrypoint
    image: busybox:1
    name: step-ask
    resources: {}
    terminationMessagePath: /tekton/termination
    volumeMounts:
    - mountPath: /workspace/shared
      name: ws-7085869d60
    - mountPath: /tekton/bin
      name: tekton-internal-bin
      readOnly: true
    - mountPath: /workspace
      name: tekton-internal-workspace
    - mountPath: /tekton/home
      name: tekton-internal-home
    - mountPath: /tekton/results
      name: tekton-internal-results
    - mountPath: /tekton/steps
      name: tekton-internal-steps
    - mountPath: /tekton/run
      name: tekton-internal-run
    - mountPath: /tekton/scripts
      name: tekton-internal-scripts
  initContainers:
  - args:
    - -p
    - "5432"
    command:
    - postgres
    env:
    - name: DATA
      value: /private
    image: postgres:1
    name: sidecar-database
    readinessProbe:
      successThreshold: 2
      tcpSocket:
        port: 5432
    resources: {}
    restartPolicy: Always
    startupProbe:
      failureThreshold: 2147483647
      periodSeconds: 1
      tcpSocket:
        port: 5432
    volumeMounts:
    - mountPath: /workspace/shared
      name: ws-7085869d60
    - mountPath: /private
      name: ws-8f29fb9995
  - args:
    - -stay
    - -termination_path
    - ""
    - -script
    - |
      #!/bin/sh
      set -e
      echo ready > /workspace/shared/ready
    - -script_file
    - /tekton/scripts/sidecar-script-1
    - -entrypoint
    - /tekton/scripts/sidecar-script-1
    - --
    command:
    - /tekton/bin/entrypoint
    image: busybox:1
    name: sidecar-unnamed-1
    resources: {}
    restartPolicy: Always
    volumeMounts:
    - mountPath: /workspace/shared
      name: ws-7085869d60
    - mountPath: /tekton/bin
      name: tekton-internal-bin
      readOnly: true
    - mountPath: /tekton/scripts
      name: tekton-internal-sidecar-scripts
  restartPolicy: Never
  volumes:
  - image:
      pullPolicy: IfNotPresent
      reference: registry.example/millrace:v1
    name: tekton-internal-bin
  - emptyDir: {}
    name: tekton-internal-workspace
  - emptyDir: {}
    name: tekton-internal-home
  - emptyDir: {}
    name: tekton-internal-results
  - emptyDir: {}
    name: tekton-internal-steps
  - emptyDir: {}
    name: tekton-internal-run
  - emptyDir: {}
    name: tekton-internal-scripts
  - emptyDir: {}
    name: tekton-internal-sidecar-scripts
  - emptyDir: {}
    name: ws-7085869d60
  - name: ws-8f29fb9995
    secret:
      secretName: s
status: {}
