# Deleting a CRD deletes all of its objects, and deleting Millrace's namespace deletes the settings. This policy makes the API server reject
# both until an administrator allows them, so "kubectl delete" on the manifests removes only the controller. See docs/operate/install.md.
#
# That command also deletes this policy, and no policy can protect another. So a finalizer keeps it in effect for the next attempt.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: millrace-data
  finalizers: [millrace.dev/protects-data]
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  failurePolicy: Fail
  matchConstraints: # spells out the defaults, or every kubectl apply reports a change
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [namespaces], operations: [DELETE], scope: "*"}
    - {apiGroups: [apiextensions.k8s.io], apiVersions: [v1], resources: [customresourcedefinitions], operations: [DELETE], scope: "*"}
  matchConditions:
  # A CRD is matched by its name, because it has Tekton's labels during a migration.
  - name: holds-data
    expression: >-
      request.resource.resource == 'namespaces'
      ? oldObject.metadata.?labels[?'app.kubernetes.io/part-of'].orValue('') == 'millrace'
      : oldObject.metadata.name in ['customruns.tekton.dev', 'pipelineruns.tekton.dev', 'pipelines.tekton.dev', 'stepactions.tekton.dev',
      'taskruns.tekton.dev', 'tasks.tekton.dev', 'verificationpolicies.tekton.dev', 'resolutionrequests.resolution.tekton.dev']
  validations:
  - expression: "oldObject.metadata.?annotations[?'millrace.dev/allow-deletion'].orValue('') == 'true'"
    reason: Forbidden
    message: >-
      kept, because it holds Tasks, runs or settings; to delete them, follow "Delete the data" in docs/operate/install.md, which gives this object
      the annotation millrace.dev/allow-deletion=true and removes this policy's finalizer
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: millrace-data
  finalizers: [millrace.dev/protects-data]
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  policyName: millrace-data
  validationActions: [Deny]
