# Keeps Tekton's controller from writing to Millrace's runs and to the objects that have their label.
# Unlike a webhook, a policy also works while Millrace is down.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: millrace-engine
spec:
  failurePolicy: Fail
  matchConstraints: # spells out the defaults, or every kubectl apply reports a change
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector:
      matchExpressions: [{key: millrace.dev/engine, operator: Exists}]
    resourceRules:
    - {apiGroups: [tekton.dev, resolution.tekton.dev], apiVersions: ["*"], resources: ["*/*"], operations: [CREATE, UPDATE, DELETE], scope: "*"}
    - {apiGroups: ["", apps], apiVersions: [v1], resources: [pods, persistentvolumeclaims, statefulsets, namespaces], operations: [CREATE, UPDATE, DELETE], scope: "*"}
  variables:
  - name: engine
    expression: "object == null ? '' : object.metadata.?labels[?'millrace.dev/engine'].orValue('')"
  - name: changed
    expression: >-
      object != null && variables.engine != (oldObject == null ? '' : oldObject.metadata.?labels[?'millrace.dev/engine'].orValue(''))
  validations:
  - expression: "!request.userInfo.username.matches('^system:serviceaccount:.*:tekton-pipelines-controller$')"
    reason: Forbidden
    message: this object belongs to a run that Millrace reconciles
  - expression: >-
      !variables.changed || request.operation == 'CREATE' || !(request.resource.resource in ['taskruns', 'pipelineruns', 'customruns']) ||
      request.userInfo.username.matches('^system:serviceaccount:.*:millrace-controller$') ||
      request.dryRun && request.options.?fieldManager.orValue('') == 'millrace-preflight'
    message: a run cannot change its engine; keep its label millrace.dev/engine as it is, label the namespace, and create a new run
  - expression: "!variables.changed || variables.engine == '' || !(request.resource.resource in ['tasks', 'pipelines'])"
    message: set the label millrace.dev/engine on the namespace, not on a Task or Pipeline
  - expression: >-
      !variables.changed || request.resource.resource != 'namespaces' || variables.engine in ['millrace', 'tekton'] ||
      !object.metadata.?labels[?'millrace.dev/engine'].hasValue()
    message: the label millrace.dev/engine must be millrace or tekton
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: millrace-engine
spec:
  policyName: millrace-engine
  validationActions: [Deny]
