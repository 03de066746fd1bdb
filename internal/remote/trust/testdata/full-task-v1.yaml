apiVersion: tekton.dev/v1
kind: Task
metadata:
  annotations:
    c: d
    tekton.dev/signature: MEQCIFFUcSvSZGtLUwQLojIZhNqARLfKqy4/0nqFOGVWrcRKAiAQpNsVkE6MotjdeAnLPE6kKP446Gfs3ljMf3LLcDKtCg==
  generateName: g
  labels:
    a: b
  name: signed
  namespace: ns
spec:
  description: x
  displayName: x
  params:
  - default:
    - a
    description: x
    enum:
    - x
    name: x
    properties:
      k:
        type: x
    type: x
  - name: ""
  results:
  - description: x
    name: x
    properties:
      k:
        type: x
    type: x
    value:
      k: v
  - name: ""
  sidecars:
  - args:
    - x
    command:
    - x
    computeResources:
      limits:
        cpu: 500m
    env:
    - name: A
      value: b
    envFrom:
    - secretRef:
        name: s
    image: x
    imagePullPolicy: x
    lifecycle:
      preStop:
        sleep:
          seconds: 1
    livenessProbe:
      periodSeconds: 1
      tcpSocket:
        port: 80
    name: x
    ports:
    - containerPort: 1
      hostIP: x
      hostPort: 1
      name: x
      protocol: x
    readinessProbe:
      periodSeconds: 1
      tcpSocket:
        port: 80
    restartPolicy: x
    script: x
    securityContext:
      privileged: false
      runAsNonRoot: true
    startupProbe:
      periodSeconds: 1
      tcpSocket:
        port: 80
    stdin: true
    stdinOnce: true
    terminationMessagePath: x
    terminationMessagePolicy: x
    tty: true
    volumeDevices:
    - devicePath: x
      name: x
    volumeMounts:
    - mountPath: /v
      name: v
    workingDir: x
    workspaces:
    - mountPath: x
      name: x
    - mountPath: ""
      name: ""
  - computeResources: {}
    name: ""
  stepTemplate:
    args:
    - x
    command:
    - x
    computeResources:
      limits:
        cpu: 500m
    env:
    - name: A
      value: b
    envFrom:
    - secretRef:
        name: s
    image: x
    imagePullPolicy: x
    securityContext:
      privileged: false
      runAsNonRoot: true
    volumeDevices:
    - devicePath: x
      name: x
    volumeMounts:
    - mountPath: /v
      name: v
    workingDir: x
  steps:
  - args:
    - x
    command:
    - x
    computeResources:
      limits:
        cpu: 500m
    displayName: x
    env:
    - name: A
      value: b
    envFrom:
    - secretRef:
        name: s
    image: x
    imagePullPolicy: x
    name: x
    onError: x
    params:
    - name: x
      value: <a&é>
    - name: ""
      value:
      - a
    ref:
      name: x
      params:
      - name: x
        value:
          k: v
      - name: ""
        value: []
      resolver: x
    results:
    - description: x
      name: x
      properties:
        k:
          type: x
      type: x
    - name: ""
    script: x
    securityContext:
      privileged: false
      runAsNonRoot: true
    stderrConfig:
      path: x
    stdoutConfig:
      path: x
    timeout: 1m30s
    volumeDevices:
    - devicePath: x
      name: x
    volumeMounts:
    - mountPath: /v
      name: v
    when:
    - cel: x
      input: x
      operator: x
      values:
      - x
    - {}
    workingDir: x
    workspaces:
    - mountPath: x
      name: x
    - mountPath: ""
      name: ""
  - computeResources: {}
    name: ""
  volumes:
  - emptyDir:
      sizeLimit: 1Gi
    name: v
  workspaces:
  - description: x
    mountPath: x
    name: x
    optional: true
    readOnly: true
  - name: ""
