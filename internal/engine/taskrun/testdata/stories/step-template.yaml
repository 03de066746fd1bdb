# A step's own variables, mounts and resources go over those of the template; the
# pod template's variables come last. The user's mounts beat the controller's.
kind: Config
mode: init-container
forbiddenEnv: [FORBIDDEN]
---
kind: TaskRun
metadata: {name: templated}
spec:
  timeout: 100s
  podTemplate:
    env: [{name: A, value: pod}, {name: FORBIDDEN, value: x}]
    securityContext: {runAsUser: 1001}
    tolerations: [{key: ci, operator: Exists}]
    automountServiceAccountToken: false
    dnsPolicy: None
    dnsConfig: {nameservers: [10.0.0.1]}
    enableServiceLinks: false
    priorityClassName: low
    schedulerName: batch
    runtimeClassName: gvisor
    imagePullSecrets: [{name: regcred}]
    hostAliases: [{ip: 10.0.0.2, hostnames: [db]}]
    hostNetwork: true
    hostUsers: false
    affinity: {nodeAffinity: {}}
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
    volumes: [{name: more, emptyDir: {}}]
  taskSpec:
    stepTemplate:
      image: template-image
      env: [{name: A, value: template}, {name: B, value: template}]
      computeResources: {requests: {cpu: 100m, memory: 1Mi}}
      securityContext: {runAsNonRoot: true}
      volumeMounts: [{name: more, mountPath: /more}]
    steps:
    - {name: own, image: own-image, script: "#!/bin/bash\necho", env: [{name: B, value: step}, {name: C, value: step}], computeResources: {requests: {cpu: 200m}, limits: {cpu: "1"}}, securityContext: {privileged: false}, volumeMounts: [{name: more, mountPath: /workspace}, {name: more, mountPath: /tekton/home/}]}
    - {name: templates, command: [ls], imagePullPolicy: Always}
