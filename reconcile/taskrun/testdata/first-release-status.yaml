# The status that the first release wrote before it created first-release-pod.yaml.
status:
  conditions:
  - lastTransitionTime: "2000-01-01T00:00:00Z"
    reason: Started
    status: Unknown
    type: Succeeded
  observedGeneration: 1
  podName: accompanied-pod
  startTime: "2000-01-01T00:00:00Z"
  taskSpec:
    sidecars:
    - args:
      - -p
      - "5432"
      command:
      - postgres
      env:
      - name: DATA
        value: /private
      image: postgres:1
      name: database
      readinessProbe:
        successThreshold: 2
        tcpSocket:
          port: 5432
      workspaces:
      - mountPath: /private
        name: private
    - image: busybox:1
      script: |
        echo ready > /workspace/shared/ready
    steps:
    - image: busybox:1
      name: ask
      script: cat /workspace/shared/ready
    workspaces:
    - name: shared
    - name: private
