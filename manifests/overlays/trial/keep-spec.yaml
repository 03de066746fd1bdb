# Tekton's webhook adds today's defaults to each update of a run, and then rejects them as an edit. This webhook removes them again.
# It has a configuration of its own, because the API server calls configurations in the order of their names, and it must follow
# webhook.pipeline.tekton.dev.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: zz-millrace-engine
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
- name: keep-spec.engine.millrace.dev
  clientConfig:
    service: {name: millrace-webhook, namespace: tekton-pipelines, path: /engine/keep-spec, port: 443}
  matchConditions:
  - name: spec-changed
    expression: object.?spec != oldObject.?spec
  # The last case lets a user cancel a run that Millrace cannot take over.
  - name: by-or-for-millrace
    expression: >-
      request.userInfo.username.matches('^system:serviceaccount:.*:millrace-controller$') ||
      object.metadata.?labels[?'millrace.dev/engine'].hasValue() || object.?spec.?status != oldObject.?spec.?status
  rules:
  - {apiGroups: [tekton.dev], apiVersions: [v1], resources: [taskruns, pipelineruns], operations: [UPDATE], scope: Namespaced}
  admissionReviewVersions: [v1]
  reinvocationPolicy: IfNeeded # Tekton's webhook is called twice too
  failurePolicy: Ignore
  timeoutSeconds: 3
  sideEffects: None
