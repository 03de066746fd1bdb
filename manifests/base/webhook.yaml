# Whom the API server asks about objects of ours before it stores them; what becomes of
# one that came while nobody could be asked is in docs/admission.md.
#
# Rules are as narrow as they can be: our kinds, as they are created and updated, not
# their status. A caBundle is not here: each replica keeps it up to date, together with
# its certificate.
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
  # An object that is written in an older version is shown to us in one of those above.
  matchPolicy: Equivalent
  # A cluster goes on working without us: see docs/admission.md.
  failurePolicy: Ignore
  timeoutSeconds: 5
  sideEffects: None
  # Another webhook after this one may leave something for the defaults to fill in.
  reinvocationPolicy: IfNeeded
  namespaceSelector:
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [tekton-pipelines, kube-system]}
  matchConditions:
  # The controller fills in and judges itself what it makes, and what it patches is the
  # label or the spec.status of a run.
  - name: not-by-the-controller
    expression: request.userInfo.username != 'system:serviceaccount:tekton-pipelines:millrace-controller'
  # What is on its way out only has its finalizers taken off. What is being created is not,
  # whatever it says.
  - name: not-being-deleted
    expression: "request.operation == 'CREATE' || !has(object.metadata.deletionTimestamp)"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: millrace-webhook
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
  - name: not-by-the-controller
    expression: request.userInfo.username != 'system:serviceaccount:tekton-pipelines:millrace-controller'
  - name: not-being-deleted
    expression: "request.operation == 'CREATE' || !has(object.metadata.deletionTimestamp)"
