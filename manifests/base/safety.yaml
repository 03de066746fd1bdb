# Unlike the webhook, these policies also work while the controller is down.
#
# Pipelines-as-Code reports a PipelineRun with the spec.status Cancelled at once, and as a success if the run has not completed.
# The webhook rewrites such a cancellation, so this policy sees only those that missed the webhook.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: millrace-cancellations
spec:
  failurePolicy: Fail
  matchConstraints: # spells out the defaults, or every kubectl apply reports a change
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchExpressions:
      - {key: pipelinesascode.tekton.dev/state, operator: Exists}
    resourceRules:
    - {apiGroups: [tekton.dev], apiVersions: [v1], resources: [pipelineruns], operations: [CREATE, UPDATE], scope: "*"}
  matchConditions:
  - name: cancels-the-run
    expression: >-
      object.?spec.?status.orValue('') == 'Cancelled' && (oldObject == null || oldObject.?spec.?status.orValue('') != 'Cancelled')
  - name: not-by-the-controller # it cancels only nested runs in this way
    expression: "!request.userInfo.username.matches('^system:serviceaccount:.*:millrace-controller$')"
  variables:
  - name: state
    expression: >-
      object.metadata.?annotations[?'pipelinesascode.tekton.dev/state'].orValue(
      object.metadata.?labels[?'pipelinesascode.tekton.dev/state'].orValue(''))
  validations:
  - expression: "!(variables.state in ['queued', 'started']) || oldObject != null && oldObject.?status.?completionTime.hasValue()"
    message: >-
      Pipelines-as-Code could report the spec.status Cancelled as a success, and Millrace's webhook was not available to prevent that;
      use "millrace cancel", the comment /cancel, or the spec.status CancelledRunFinally
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: millrace-cancellations
spec:
  policyName: millrace-cancellations
  validationActions: [Deny]
---
# Velero restores a pod that was running, without its owner. That pod would execute all of its steps again.
# The webhook cancels a restored CustomRun, so this policy rejects only those that missed the webhook.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: millrace-restores
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchExpressions:
      - {key: velero.io/restore-name, operator: Exists}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE], scope: "*"}
    - {apiGroups: [tekton.dev], apiVersions: [v1beta1], resources: [customruns], operations: [CREATE], scope: "*"}
  matchConditions:
  - name: not-a-copy-or-its-child # they have the labels too
    expression: "!has(object.metadata.generateName) && !has(object.metadata.ownerReferences)"
  validations:
  - expression: "request.kind.kind != 'Pod' || !object.metadata.?labels[?'tekton.dev/taskRun'].hasValue()"
    message: a restored pod of a TaskRun would execute its steps again, so it is left out; rerun the run instead
  - expression: "request.kind.kind != 'CustomRun' || object.?spec.?status.orValue('') == 'RunCancelled'"
    message: a restored CustomRun would execute again, and Millrace's webhook was not available to cancel it; restore it when Millrace is running
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: millrace-restores
spec:
  policyName: millrace-restores
  validationActions: [Deny]
---
# Tekton Results would store a copied run in the original run's record.
# The webhook removes the annotation that names the record, so this policy rejects only the copies that missed the webhook.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: millrace-copies
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - {apiGroups: [tekton.dev], apiVersions: [v1], resources: [pipelineruns, taskruns], operations: [CREATE], scope: "*"}
    - {apiGroups: [tekton.dev], apiVersions: [v1beta1], resources: [customruns], operations: [CREATE], scope: "*"}
  validations:
  # A child run inherits the annotation, and Results ignores it there.
  - expression: "has(object.metadata.ownerReferences) || !object.metadata.?annotations[?'results.tekton.dev/record'].hasValue()"
    message: >-
      Tekton Results would overwrite the record of the run that this one was copied from, and Millrace's webhook was not available
      to prevent that; remove the annotations results.tekton.dev/*, or use "millrace rerun"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: millrace-copies
spec:
  policyName: millrace-copies
  validationActions: [Deny]
