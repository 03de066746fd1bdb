# The objects of Tekton's release that the migration depends on, without the CRDs. The pods do nothing.
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: Namespace, metadata: {name: tekton-pipelines, labels: {pod-security.kubernetes.io/enforce: privileged}}}
- {apiVersion: v1, kind: Namespace, metadata: {name: tekton-pipelines-resolvers, labels: {pod-security.kubernetes.io/enforce: restricted}}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: feature-flags, namespace: tekton-pipelines}, data: {enable-param-enum: "false"}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: config-defaults, namespace: tekton-pipelines}, data: {_example: ""}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: pipelines-info, namespace: tekton-pipelines}, data: {version: stand-in}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: cluster-resolver-config, namespace: tekton-pipelines-resolvers}, data: {allowed-namespaces: ""}}
- {apiVersion: v1, kind: Service, metadata: {name: tekton-pipelines-controller, namespace: tekton-pipelines}, spec: {ports: [{port: 9090}]}}
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: webhook.pipeline.tekton.dev}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  metadata: {name: validation.webhook.pipeline.tekton.dev}
  webhooks: # nothing serves this, so it rejects each status write of a selected run
  - name: validation.webhook.pipeline.tekton.dev
    clientConfig: {service: {name: tekton-pipelines-webhook, namespace: tekton-pipelines}}
    objectSelector: {matchLabels: {invalid-for-tekton: "true"}}
    rules: [{apiGroups: [tekton.dev], apiVersions: [v1], resources: [taskruns/status], operations: [UPDATE]}]
    admissionReviewVersions: [v1]
    sideEffects: None
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: config.webhook.pipeline.tekton.dev}}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata: {name: tekton-aggregate-edit, labels: {rbac.authorization.k8s.io/aggregate-to-edit: "true"}}
  rules: [{apiGroups: [tekton.dev], resources: [taskruns], verbs: ["*"]}]
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: tekton}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
  subjects: [{kind: ServiceAccount, name: tekton-pipelines-controller, namespace: tekton-pipelines}]
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: tekton-pipelines-controller, namespace: tekton-pipelines}
  spec:
    selector: {matchLabels: {app: tekton-pipelines-controller}}
    template:
      metadata: {labels: {app: tekton-pipelines-controller}}
      spec: &idle {terminationGracePeriodSeconds: 2, containers: [{name: idle, image: busybox, command: [sleep, "9999"]}]}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: tekton-events-controller, namespace: tekton-pipelines}
  spec: {selector: {matchLabels: {app: events}}, template: {metadata: {labels: {app: events}}, spec: *idle}}
- apiVersion: apps/v1
  kind: Deployment
  metadata: {name: tekton-pipelines-webhook, namespace: tekton-pipelines}
  spec: {selector: {matchLabels: {app: webhook}}, template: {metadata: {labels: {app: webhook}}, spec: *idle}}
