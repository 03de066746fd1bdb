# A run's engine is chosen once, when the run is created, so a namespace's label can change at any time.
# Each controller's own children inherit their parent's engine.
# While Millrace is down, the API server rejects the runs that are meant for Millrace. Tekton would execute them without masking
# or concurrency groups. The rejection quotes only the webhook's name, so the name gives the fix.
- op: replace
  path: /webhooks
  value:
  - name: retry-when-millrace-is-ready.engine.millrace.dev
    clientConfig:
      service: {name: millrace-webhook, namespace: tekton-pipelines, path: /engine/millrace, port: 443}
    namespaceSelector:
      matchLabels: {millrace.dev/engine: millrace}
    matchConditions:
    - name: not-a-child
      expression: "!request.userInfo.username.matches('^system:serviceaccount:.*:(millrace|tekton-pipelines)-controller$')"
    - name: not-for-a-third-controller
      expression: object.?spec.?managedBy.orValue('') in ['', 'tekton.dev/pipeline', 'millrace.dev/controller']
    rules:
    - {apiGroups: [tekton.dev], apiVersions: [v1, v1beta1], resources: [taskruns, pipelineruns], operations: [CREATE], scope: Namespaced}
    admissionReviewVersions: [v1]
    failurePolicy: Fail
    timeoutSeconds: 5
    sideEffects: None
  # A copy of a Millrace run, such as one from the Dashboard, has the label too.
  - name: tekton.engine.millrace.dev
    clientConfig:
      service: {name: millrace-webhook, namespace: tekton-pipelines, path: /engine/tekton, port: 443}
    namespaceSelector:
      matchExpressions: [{key: millrace.dev/engine, operator: NotIn, values: [millrace]}]
    objectSelector:
      matchExpressions: [{key: millrace.dev/engine, operator: Exists}]
    matchConditions:
    - name: not-a-child
      expression: "!request.userInfo.username.matches('^system:serviceaccount:.*:(millrace|tekton-pipelines)-controller$')"
    # Tekton would repeat the tasks that succeeded.
    - name: not-a-rerun
      expression: "!object.metadata.?annotations[?'millrace.dev/rerun-of'].hasValue()"
    # Tekton's webhook removes the annotation that keeps Chains from signing uploaded source.
    - name: not-an-upload
      expression: "!object.metadata.?annotations[?'millrace.dev/local-source'].hasValue()"
    - name: not-a-helper-of-millrace-run
      expression: "!(has(object.metadata.ownerReferences) && object.metadata.?generateName.orValue('').endsWith('-copy-'))"
    rules:
    - {apiGroups: [tekton.dev], apiVersions: [v1, v1beta1], resources: [taskruns, pipelineruns], operations: [CREATE], scope: Namespaced}
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
  # A rerun of one of Tekton's runs has no label to keep.
  - name: rerun-when-millrace-is-ready.engine.millrace.dev
    clientConfig:
      service: {name: millrace-webhook, namespace: tekton-pipelines, path: /engine/millrace, port: 443}
    namespaceSelector:
      matchExpressions: [{key: millrace.dev/engine, operator: NotIn, values: [millrace]}]
    matchConditions:
    - name: a-rerun
      expression: "object.metadata.?annotations[?'millrace.dev/rerun-of'].hasValue()"
    - name: not-a-child
      expression: "!request.userInfo.username.matches('^system:serviceaccount:.*:(millrace|tekton-pipelines)-controller$')"
    - name: not-for-a-third-controller
      expression: object.?spec.?managedBy.orValue('') in ['', 'tekton.dev/pipeline', 'millrace.dev/controller']
    rules:
    - {apiGroups: [tekton.dev], apiVersions: [v1, v1beta1], resources: [pipelineruns], operations: [CREATE], scope: Namespaced}
    admissionReviewVersions: [v1]
    failurePolicy: Fail
    timeoutSeconds: 5
    sideEffects: None
  # Pipelines-as-Code could report the spec.status Cancelled as a success.
  - name: cancel.engine.millrace.dev
    clientConfig:
      service: {name: millrace-webhook, namespace: tekton-pipelines, path: /engine/cancel, port: 443}
    objectSelector:
      matchExpressions: [{key: millrace.dev/engine, operator: Exists}, {key: pipelinesascode.tekton.dev/state, operator: Exists}]
    matchConditions:
    - name: cancelled
      expression: object.?spec.?status.orValue('') == 'Cancelled'
    - name: not-by-the-controller
      expression: "!request.userInfo.username.matches('^system:serviceaccount:.*:millrace-controller$')"
    rules:
    - {apiGroups: [tekton.dev], apiVersions: [v1, v1beta1], resources: [pipelineruns], operations: [CREATE, UPDATE], scope: Namespaced}
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    timeoutSeconds: 5
    sideEffects: None
