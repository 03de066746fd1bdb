# Starts the Pipeline ci for each push to a GitHub branch, and cancels that branch's previous run. Needs Tekton Triggers.
# page: docs/guides/pull-requests.md
apiVersion: triggers.tekton.dev/v1beta1
kind: EventListener
metadata:
  name: on-push
spec:
  serviceAccountName: on-push
  triggers:
  - name: branch-push
    interceptors:
    - ref:
        name: github # checks the signature and the event type
      params:
      - name: secretRef
        value:
          secretName: webhook
          secretKey: secret
      - name: eventTypes
        value:
        - push
    - ref:
        name: cel # ignores tags and deleted branches
      params:
      - name: filter
        value: body.ref.startsWith('refs/heads/') && !body.deleted
    bindings:
    - ref: on-push
    template:
      ref: on-push
---
apiVersion: triggers.tekton.dev/v1beta1
kind: TriggerBinding
metadata:
  name: on-push
spec:
  params:
  - name: url
    value: $(body.repository.clone_url)
  - name: ref
    value: $(body.ref)
  - name: revision
    value: $(body.after)
  - name: pushed-at
    value: $(body.repository.pushed_at)
---
apiVersion: triggers.tekton.dev/v1beta1
kind: TriggerTemplate
metadata:
  name: on-push
spec:
  params:
  - name: url
  - name: ref
  - name: revision
  - name: pushed-at
    default: ""
  resourcetemplates:
  - apiVersion: tekton.dev/v1
    kind: PipelineRun
    metadata:
      generateName: push-
      annotations:
        millrace.dev/concurrency-group: $(tt.params.url) $(tt.params.ref)
        millrace.dev/concurrency-policy: cancel-in-progress
        millrace.dev/concurrency-order: $(tt.params.pushed-at)
        millrace.dev/cache-project: $(tt.params.url)
        millrace.dev/cache-branch: $(tt.params.ref)
        millrace.dev/keep-failed-log: "true"
        millrace.dev/prestart: shared-files
    spec:
      timeouts: {pipeline: 35m, tasks: 30m}
      pipelineRef:
        name: ci
      params:
      - name: url
        value: $(tt.params.url)
      - name: revision
        value: $(tt.params.revision)
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: on-push
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: on-push
subjects:
- kind: ServiceAccount
  name: on-push
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: tekton-triggers-eventlistener-roles # installed with Triggers
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: on-push
rules:
- apiGroups: [triggers.tekton.dev]
  resources: [clusterinterceptors, clustertriggerbindings]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: on-push
subjects:
- kind: ServiceAccount
  name: on-push
  namespace: default # the namespace in which you apply this file
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: on-push
