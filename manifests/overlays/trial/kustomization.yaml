# Runs beside Tekton, and takes the new runs of each namespace with the label millrace.dev/engine=millrace.
# Applying or deleting this overlay changes nothing that Tekton owns. See docs/operate/migration.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- ../../base
- keep-spec.yaml
- policy.yaml
- rbac.yaml
labels:
- includeSelectors: false
  pairs:
    app.kubernetes.io/part-of: millrace
patches:
# Tekton keeps its CRDs, namespaces, ConfigMaps, roles and Service.
- target: {kind: CustomResourceDefinition|Namespace|ConfigMap}
  patch: &delete '{apiVersion: v1, kind: any, metadata: {name: any}, $patch: delete}'
- target: {name: tekton-.*|millrace-(info|view|edit|data)}
  patch: *delete
- target: {kind: Role, name: millrace-webhook}
  patch: |
    - {op: test, path: /rules/3/resources, value: [configmaps]}
    - {op: remove, path: /rules/3}
    - {op: test, path: /rules/2/resources, value: [configmaps]}
    - {op: remove, path: /rules/2}
# To label the affinity assistants of Tekton's runs, and to write the caBundle of keep-spec.yaml.
- target: {kind: ClusterRole, name: millrace-cluster}
  patch: |
    - {op: add, path: /rules/-, value: {apiGroups: [apps], resources: [statefulsets], verbs: [list, patch]}}
    - op: add
      path: /rules/-
      value:
        apiGroups: [admissionregistration.k8s.io]
        resources: [mutatingwebhookconfigurations]
        resourceNames: [zz-millrace-engine]
        verbs: [list, watch, patch]
# These policies leave Tekton's runs alone.
- target: {kind: ValidatingAdmissionPolicy, name: millrace-(cancellations|restores)}
  patch: |
    - {op: add, path: /spec/matchConstraints/objectSelector/matchExpressions/-, value: {key: millrace.dev/engine, operator: Exists}}
- target: {kind: ValidatingAdmissionPolicy, name: millrace-copies}
  patch: |
    - {op: add, path: /spec/matchConstraints/objectSelector/matchExpressions, value: [{key: millrace.dev/engine, operator: Exists}]}
# Tekton's webhook sets defaults and validates. Millrace's only divides the runs.
- target: {kind: MutatingWebhookConfiguration, name: millrace-webhook}
  path: choose.yaml
- target: {kind: ValidatingWebhookConfiguration}
  path: guard.yaml
- target: {kind: Deployment}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --mode=trial}
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: "--managed-by=tekton.dev/pipeline,millrace.dev/controller"}
