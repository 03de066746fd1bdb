# Everything that a task and a run can say about the containers and the pod, once: what
# becomes of each field is in the golden file.
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: every-field}
spec:
  displayName: Every field of $(params.p)
  description: for people
  params: [{name: p, type: string, description: a text, default: d}]
  workspaces:
  - {name: claim, description: a volume, mountPath: "/mnt/$(params.p)", readOnly: true}
  - {name: temporary}
  - {name: config}
  - {name: hidden}
  - {name: mixed}
  - {name: driver, optional: true}
  results: [{name: r, type: string, description: what comes of it}]
  volumes: [{name: cache, emptyDir: {}}, {name: disk, persistentVolumeClaim: {claimName: disk}}]
  stepTemplate:
    image: template:1
    command: [template]
    args: [of, template]
    workingDir: /template
    envFrom: [{configMapRef: {name: template}}]
    env: [{name: TEMPLATE, value: $(params.p)}]
    computeResources: {requests: {cpu: 10m}}
    volumeMounts: [{name: cache, mountPath: /cache}]
    volumeDevices: [{name: disk, devicePath: /dev/xvda}]
    imagePullPolicy: Always
    securityContext: {runAsNonRoot: true}
  sidecars:
  - name: everything
    image: sidecar:$(params.p)
    command: [serve]
    args: [all]
    workingDir: /srv
    envFrom: [{secretRef: {name: s}}]
    env: [{name: A, value: b}]
    computeResources: {limits: {cpu: 10m}}
    volumeMounts: [{name: cache, mountPath: /cache}]
    volumeDevices: [{name: disk, devicePath: /dev/xvda}]
    imagePullPolicy: Never
    securityContext: {runAsUser: 1}
    ports: [{containerPort: 80}]
    livenessProbe: {tcpSocket: {port: 80}}
    readinessProbe: {tcpSocket: {port: 81}}
    startupProbe: {tcpSocket: {port: 82}}
    lifecycle: {preStop: {exec: {command: [stop]}}}
    terminationMessagePath: /dev/message
    terminationMessagePolicy: FallbackToLogsOnError
    stdin: true
    stdinOnce: true
    tty: true
    restartPolicy: Always
    workspaces: [{name: hidden, mountPath: /hidden}]
  steps:
  - name: everything
    displayName: Does all
    image: step:1
    command: [run]
    args: [all]
    workingDir: /src
    envFrom: [{configMapRef: {name: step}}]
    env: [{name: A, value: b}]
    computeResources: {limits: {memory: 1Gi}}
    volumeMounts: [{name: cache, mountPath: /own, subPath: x}]
    volumeDevices: [{name: disk, devicePath: /dev/xvdb}]
    imagePullPolicy: IfNotPresent
    securityContext: {runAsUser: 1}
    timeout: 90s
    onError: $(params.p)
    stdoutConfig: {path: out}
    stderrConfig: {path: err}
    results: [{name: own, type: string, description: of the step}]
    when: [{input: a, operator: notin, values: [b]}]
  - name: script
    script: echo
    workspaces: [{name: hidden, mountPath: /elsewhere}]
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: every-field, labels: {team: red}, annotations: {note: x}}
spec:
  taskRef: {name: every-field, kind: Task, apiVersion: tekton.dev/v1}
  serviceAccountName: default
  timeout: 10m
  managedBy: tekton.dev/pipeline
  statusMessage: nothing yet
  params: [{name: p, value: continue}]
  workspaces:
  - {name: claim, subPath: sub, persistentVolumeClaim: {claimName: c}}
  - {name: temporary, emptyDir: {medium: Memory}}
  - {name: config, configMap: {name: cm}}
  - {name: hidden, secret: {secretName: s}}
  - {name: mixed, projected: {sources: [{secret: {name: s}}]}}
  - {name: driver, csi: {driver: csi.example}}
  podTemplate:
    nodeSelector: {disk: ssd}
    env: [{name: POD, value: $(params.p)}]
    tolerations: [{key: ci, operator: Exists}]
    affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: zone, operator: In, values: [a]}]}}]}}
    securityContext: {fsGroup: 1}
    volumes: [{name: scratch, emptyDir: {}}]
    runtimeClassName: gvisor
    automountServiceAccountToken: false
    dnsPolicy: None
    dnsConfig: {nameservers: [192.0.2.1]}
    enableServiceLinks: false
    priorityClassName: low
    schedulerName: other
    imagePullSecrets: [{name: pull}]
    hostAliases: [{ip: 192.0.2.2, hostnames: [db]}]
    hostNetwork: true
    hostUsers: false
    topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
