# Tekton still reconciles Millrace's runs. This webhook rejects its writes to those of their objects that lack their label.
- op: replace
  path: /webhooks
  value:
  - name: dependents.engine.millrace.dev
    clientConfig:
      service: {name: millrace-webhook, namespace: tekton-pipelines, path: /engine/guard, port: 443}
    matchConditions:
    - name: by-tekton
      expression: request.userInfo.username.matches('^system:serviceaccount:.*:tekton-pipelines-controller$')
    rules:
    - {apiGroups: [""], apiVersions: [v1], resources: [events], operations: [CREATE], scope: Namespaced}
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE], scope: Namespaced}
    - {apiGroups: ["", apps], apiVersions: [v1], resources: [persistentvolumeclaims, statefulsets], operations: [CREATE, UPDATE, DELETE], scope: Namespaced}
    - {apiGroups: [resolution.tekton.dev], apiVersions: ["*"], resources: ["*/*"], operations: [CREATE, UPDATE, DELETE], scope: Namespaced}
    admissionReviewVersions: [v1]
    failurePolicy: Ignore
    timeoutSeconds: 3
    sideEffects: None
