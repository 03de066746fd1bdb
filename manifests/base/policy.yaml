# The controller creates a pod without sidecars as ready, which saves a write. This policy sees the
# pod after admission, and rejects it if a webhook injected a sidecar. The controller then creates a
# pod that waits for the sidecar. Without the policy or its binding, every pod waits.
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
    # The selector spares most other pods the evaluation of the condition.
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
