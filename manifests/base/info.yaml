# tkn and the Dashboard read data.version, which the controller writes at startup.
# The controller also creates feature-flags and config-defaults. They are not in the
# manifests because applying them would reset existing settings.
apiVersion: v1
kind: ConfigMap
metadata:
  name: pipelines-info
  namespace: tekton-pipelines
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace-info
  namespace: tekton-pipelines
rules:
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [pipelines-info]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace-info
  namespace: tekton-pipelines
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: millrace-info
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: system:authenticated
