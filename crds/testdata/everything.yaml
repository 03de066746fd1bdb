# Every field of a TaskRun, once: it must decode with no field left over, and come
# out as it went in. (No controller would take it: it chooses both ways of all.)
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: everything
  labels:
    team: red
spec:
  debug:
    breakpoints:
      onFailure: enabled
      beforeSteps: [build]
  params:
  - name: revision
    value: main
  - name: flags
    value: [-v, -race]
  - name: repo
    value:
      url: https://example.com/repo
      branch: main
  serviceAccountName: builder
  taskRef:
    name: build
    kind: Task
    apiVersion: tekton.dev/v1
    resolver: cluster
    params:
    - name: namespace
      value: library
  taskSpec:
    displayName: Build $(params.revision)
    description: Builds and tests.
    params:
    - name: revision
      type: string
      description: What to build.
      default: main
      enum: [main, next]
    - name: flags
      type: array
      default: []
    - name: repo
      type: object
      properties:
        url:
          type: string
        branch: {}
    workspaces:
    - name: source
      description: The source.
      mountPath: /src
      readOnly: true
      optional: true
    results:
    - name: digest
      type: string
      description: Of the image.
      properties:
        algorithm:
          type: string
      value: $(steps.build.results.digest)
    artifacts:
      inputs: [{name: source}]
      outputs:
      - {name: image, description: The image., type: reference, mediaType: text/plain, subject: true, value: $(steps.build.artifacts.image)}
    stepTemplate:
      image: busybox
      command: [sh]
      args: [-c]
      workingDir: /workspace
      imagePullPolicy: Always
      envFrom:
      - configMapRef:
          name: settings
      volumeMounts:
      - name: cache
        mountPath: /cache
      volumeDevices:
      - name: disk
        devicePath: /dev/xvda
      env:
      - name: HOME
        value: /tekton/home
      computeResources:
        requests:
          memory: 64Mi
      securityContext:
        runAsNonRoot: true
    steps:
    - name: fetch
      displayName: Fetch
      ref:
        name: fetch
        resolver: git
        params:
        - name: url
          value: https://example.com/actions
      params:
      - name: depth
        value: "1"
      when:
      - input: $(params.revision)
        operator: notin
        values: [none]
      - cel: "'a' == 'a'"
    - name: build
      image: golang
      workingDir: /src
      script: |
        #!/bin/sh
        go build $(params.flags[*]) ./...
      timeout: 5m0s
      onError: continue
      imagePullPolicy: IfNotPresent
      computeResources:
        limits:
          cpu: "1"
      envFrom:
      - secretRef:
          name: token
      volumeMounts:
      - name: cache
        mountPath: /cache
      volumeDevices:
      - name: disk
        devicePath: /dev/xvda
      workspaces:
      - name: source
        mountPath: /src
      stdoutConfig:
        path: out.log
      stderrConfig:
        path: err.log
      artifacts:
        outputs: [{name: image}]
      results:
      - name: digest
        type: object
        description: Of the image.
        properties:
          algorithm:
            type: string
    - image: golang
      command: [go]
      args: [test, ./...]
      env:
      - name: GOFLAGS
        valueFrom:
          configMapKeyRef:
            name: settings
            key: goflags
      securityContext:
        runAsUser: 65532
    sidecars:
    - name: database
      image: postgres
      imagePullPolicy: Always
      command: [postgres]
      args: [-c, fsync=off]
      workingDir: /var
      script: postgres
      env:
      - name: POSTGRES_PASSWORD
        value: none
      envFrom:
      - prefix: PG
        secretRef:
          name: database
      computeResources:
        requests:
          memory: 64Mi
      volumeMounts:
      - name: cache
        mountPath: /cache
      volumeDevices:
      - name: disk
        devicePath: /dev/xvda
      securityContext:
        runAsUser: 999
      ports:
      - containerPort: 5432
      readinessProbe:
        tcpSocket:
          port: 5432
      livenessProbe:
        exec:
          command: [pg_isready]
      startupProbe:
        httpGet:
          path: /
          port: http
      lifecycle:
        preStop:
          exec:
            command: [pg_ctl, stop]
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      stdin: true
      stdinOnce: true
      tty: true
      workspaces:
      - name: source
      restartPolicy: Always
    volumes:
    - name: cache
      emptyDir: {}
    - name: disk
      persistentVolumeClaim:
        claimName: disk
  status: TaskRunPending
  statusMessage: Not yet.
  retries: 2
  timeout: 1h30m0s
  podTemplate:
    nodeSelector:
      disk: ssd
    tolerations:
    - key: ci
      operator: Exists
    affinity:
      nodeAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 1
          preference:
            matchExpressions:
            - key: zone
              operator: In
              values: [a]
    securityContext:
      fsGroup: 65532
    runtimeClassName: gvisor
    automountServiceAccountToken: false
    dnsPolicy: None
    dnsConfig:
      nameservers: [192.0.2.1]
    enableServiceLinks: false
    priorityClassName: low
    schedulerName: default-scheduler
    imagePullSecrets:
    - name: registry
    hostAliases:
    - ip: 192.0.2.2
      hostnames: [db]
    hostNetwork: true
    hostUsers: false
    env:
    - name: CI
      value: "true"
    volumes:
    - name: scratch
      emptyDir: {}
    topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: zone
      whenUnsatisfiable: ScheduleAnyway
  workspaces:
  - name: source
    subPath: repo
    persistentVolumeClaim:
      claimName: source
  - name: scratch
    emptyDir: {}
  - name: config
    configMap:
      name: config
  - name: token
    secret:
      secretName: token
  - name: both
    projected:
      sources:
      - secret:
          name: token
  - name: vault
    csi:
      driver: secrets-store.csi.k8s.io
  - name: made
    volumeClaimTemplate:
      metadata:
        name: made
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
      status: {}
  stepSpecs:
  - name: build
    computeResources:
      requests:
        cpu: 500m
  sidecarSpecs:
  - name: database
    computeResources:
      requests:
        cpu: 100m
  computeResources:
    requests:
      cpu: "2"
  managedBy: tekton.dev/pipeline
status:
  observedGeneration: 3
  resolvedTaskNamespace: library
  annotations:
    a: b
  conditions:
  - type: Succeeded
    status: "True"
    severity: Info
    lastTransitionTime: "2026-01-02T03:04:05Z"
    reason: Succeeded
    message: All Steps have completed executing
  podName: everything-pod
  startTime: "2026-01-02T03:03:05Z"
  completionTime: "2026-01-02T03:04:05Z"
  steps:
  - name: build
    container: step-build
    imageID: docker.io/library/golang@sha256:1234
    terminated:
      exitCode: 0
      reason: Completed
      startedAt: "2026-01-02T03:03:15Z"
      finishedAt: "2026-01-02T03:04:05Z"
    terminationReason: Completed
    results:
    - name: digest
      type: string
      value: sha256:1234
    provenance:
      refSource:
        uri: https://example.com/actions
        digest:
          sha1: "1234"
        entryPoint: fetch.yaml
    inputs:
    - name: source
      values:
      - uri: git:example.com/repo
        digest:
          sha1: "1234"
    outputs:
    - name: image
      buildOutput: true
      subject: true
      values:
      - uri: pkg:oci/image
        ref: {backend: oci, location: example.com/image, digest: "sha256:1234", contentType: text/plain}
        size: 1
        inline: eA==
  - name: later
    container: step-later
    waiting:
      reason: PodInitializing
  sidecars:
  - name: database
    container: sidecar-database
    imageID: docker.io/library/postgres@sha256:1234
    running:
      startedAt: "2026-01-02T03:03:15Z"
  results:
  - name: files
    type: array
    value: [a, b]
  - name: image
    type: object
    value:
      url: example.com/image
  artifacts:
    inputs:
    - name: source
    outputs:
    - name: image
  retriesStatus:
  - podName: everything-pod
    conditions:
    - type: Succeeded
      status: "False"
      lastTransitionTime: "2026-01-02T03:03:04Z"
      reason: Failed
  taskSpec:
    steps:
    - image: golang
  provenance:
    featureFlags:
      enableProvenanceInStatus: true
  spanContext:
    traceparent: 00-1-2-01
