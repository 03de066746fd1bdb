apiVersion: tekton.dev/v1beta1
kind: Task
metadata:
  annotations:
    c: d
    tekton.dev/signature: MEQCIAC95oEAQeElOS73kWDV637OuUQoTwjbFlJ9kZNkmSf0AiBayWeWgyaf8AcudGOd087KC0qzq2nqzbL4ycMbaPJtNw==
  generateName: g
  labels:
    a: b
  name: signed
  namespace: ns
spec:
  description: x
  displayName: x
  params:
  - default: <a&é>
    description: x
    enum:
    - x
    name: x
    properties:
      k:
        type: x
    type: x
  - name: ""
  resources:
    inputs:
    - description: x
      name: x
      optional: true
      targetPath: x
      type: x
    - name: ""
      type: ""
    outputs:
    - description: x
      name: x
      optional: true
      targetPath: x
      type: x
    - name: ""
      type: ""
  results:
  - description: x
    name: x
    properties:
      k:
        type: x
    type: x
    value:
    - a
  - name: ""
  sidecars:
  - args:
    - x
    command:
    - x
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
    resources:
      limits:
        cpu: 500m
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
  - name: ""
    resources: {}
  stepTemplate:
    args:
    - x
    command:
    - x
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
    resources:
      limits:
        cpu: 500m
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
  steps:
  - args:
    - x
    command:
    - x
    displayName: x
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
    onError: x
    params:
    - name: x
      value: []
    - name: ""
      value: <a&é>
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
    ref:
      name: x
      params:
      - name: x
        value:
        - a
      - name: ""
        value:
          k: v
      resolver: x
    resources:
      limits:
        cpu: 500m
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
    startupProbe:
      periodSeconds: 1
      tcpSocket:
        port: 80
    stderrConfig:
      path: x
    stdin: true
    stdinOnce: true
    stdoutConfig:
      path: x
    terminationMessagePath: x
    terminationMessagePolicy: x
    timeout: 1m30s
    tty: true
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
  - name: ""
    resources: {}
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
