# The webhook marks a pod without sidecars as ready. This policy sees the final pod, and rejects it
# if a sidecar was injected after that. The controller then creates a pod that waits for the
# sidecar. Without the policy or its binding, the webhook marks no pod.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: millrace-sidecars
spec:
  failurePolicy: Fail
  matchConstraints: # spells out the defaults, or every kubectl apply reports a change
    matchPolicy: Equivalent
    namespaceSelector: {}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE], scope: "*"}
    # The selector of the webhook.
    objectSelector:
      matchExpressions:
      - {key: app.kubernetes.io/managed-by, operator: Exists}
  matchConditions:
  - name: marked-pod-of-the-controller
    expression: >-
      request.userInfo.username.contains('millrace') &&
      object.metadata.?annotations[?'millrace.dev/no-sidecars'].orValue('') == 'true'
  validations:
  - message: the pod has a sidecar, but its annotation millrace.dev/no-sidecars is true
    expression: >-
      object.spec.containers.all(c, c.name.startsWith('step-')) &&
      object.spec.?initContainers.orValue([]).all(c, !has(c.restartPolicy))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: millrace-sidecars
spec:
  policyName: millrace-sidecars
  validationActions: [Deny]
