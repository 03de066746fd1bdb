# What an administrator has runs do that say nothing themselves. Of the pod template
# each field that the run leaves out is there; an empty list leaves nothing out.
kind: Config
mode: init-container
resultsFrom: sidecar-logs
defaultTimeout: 5m
defaultServiceAccount: builder
managedByLabel: us
podTemplate:
  nodeSelector: {disk: ssd, for: $(params.arch)}
  tolerations: [{key: ci, operator: Exists}]
  env: [{name: HTTP_PROXY, value: proxy.example}, {name: A, value: of the administrator}]
  volumes: [{name: cache, emptyDir: {}}]
  securityContext: {runAsUser: 1000}
  imagePullSecrets: [{name: mirror}]
  hostNetwork: true
containerResources:
  default: {requests: {cpu: 50m}}
  prepare: {limits: {memory: 32Mi}}
  prefix-step: {requests: {cpu: 100m}}
  prefix-step-big: {requests: {cpu: "2"}}
  sidecar-tekton-log-results: {limits: {memory: 64Mi}}
workspaceBinding: {emptyDir: {medium: Memory}, subPath: sub}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: builder}
---
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: modest}
spec:
  params: [{name: arch, value: arm64}]
  podTemplate:
    tolerations: []
    env: [{name: A, value: of the run}]
    securityContext: {runAsGroup: 7}
  taskSpec:
    params: [{name: arch}]
    results: [{name: r}]
    workspaces: [{name: source}, {name: maybe, optional: true}]
    sidecars: [{name: s, image: busybox:1, command: [serve]}]
    steps:
    - {name: small, image: busybox:1, script: x}
    - {name: big-build, image: busybox:1, script: x}
    - {name: own, image: busybox:1, script: x, computeResources: {limits: {cpu: "3"}}}
