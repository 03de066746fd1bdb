# Admission webhooks for creates and updates of Tekton resources, excluding status.
# docs/operate/security.md describes objects that are created while the webhook is unavailable.
# The controller sets caBundle when it issues its certificate.
apiVersion: v1
kind: Service
metadata:
  name: millrace-webhook
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/component: webhook
spec:
  selector:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/component: controller
  ports:
  - {name: https, port: 443, targetPort: webhook}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: millrace-webhook
  annotations:
    # Otherwise AKS edits namespaceSelector, and the next server-side apply reports a conflict.
    admissions.enforcer/disabled: "true"
webhooks:
- name: default.millrace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: millrace-webhook, namespace: tekton-pipelines, path: /default, port: 443}
  rules:
  - apiGroups: [tekton.dev]
    apiVersions: [v1]
    resources: [tasks, taskruns, pipelines, pipelineruns]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  - apiGroups: [tekton.dev]
    apiVersions: [v1beta1]
    resources: [stepactions, customruns]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  - apiGroups: [tekton.dev]
    apiVersions: [v1alpha1]
    resources: [verificationpolicies]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  - apiGroups: [resolution.tekton.dev]
    apiVersions: [v1beta1]
    resources: [resolutionrequests]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  # The API server converts older versions to one of the versions above.
  matchPolicy: Equivalent
  # An unavailable webhook must not block the cluster. See docs/operate/security.md.
  failurePolicy: Ignore
  timeoutSeconds: 5
  sideEffects: None
  # A later webhook may add fields that need defaults.
  reinvocationPolicy: IfNeeded
  namespaceSelector:
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [tekton-pipelines, kube-system]}
  matchConditions:
  # Skip the controller's requests. It defaults and validates the runs that it creates, and
  # patches only metadata and spec.status.
  - name: not-by-the-controller
    expression: request.userInfo.username != 'system:serviceaccount:tekton-pipelines:millrace-controller'
  # Skip updates of terminating objects, which only remove finalizers. A create is never
  # skipped, even with a deletionTimestamp.
  - name: not-being-deleted
    expression: "request.operation == 'CREATE' || !has(object.metadata.deletionTimestamp)"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: millrace-webhook
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
- name: validate.millrace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: millrace-webhook, namespace: tekton-pipelines, path: /validate, port: 443}
  rules:
  - apiGroups: [tekton.dev]
    apiVersions: [v1]
    resources: [tasks, taskruns, pipelines, pipelineruns]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  - apiGroups: [tekton.dev]
    apiVersions: [v1beta1]
    resources: [stepactions, customruns]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  - apiGroups: [tekton.dev]
    apiVersions: [v1alpha1]
    resources: [verificationpolicies]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  - apiGroups: [resolution.tekton.dev]
    apiVersions: [v1beta1]
    resources: [resolutionrequests]
    operations: [CREATE, UPDATE]
    scope: Namespaced
  matchPolicy: Equivalent
  failurePolicy: Ignore
  timeoutSeconds: 5
  sideEffects: None
  namespaceSelector:
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [tekton-pipelines, kube-system]}
  matchConditions:
  # With such a dry run, the controller asks whether a policy changed a remote definition.
  - name: not-by-the-controller
    expression: >-
      request.userInfo.username != 'system:serviceaccount:tekton-pipelines:millrace-controller' ||
      request.dryRun && request.name.startsWith('unmutated-')
  - name: not-being-deleted
    expression: "request.operation == 'CREATE' || !has(object.metadata.deletionTimestamp)"
