# Remote access to /debug requires a binding to this ClusterRole, or a token of this
# ServiceAccount. millrace why requests such a token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: millrace-debug
  namespace: tekton-pipelines
automountServiceAccountToken: false # no pod uses this ServiceAccount
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-debug
rules:
- nonResourceURLs: ["/debug/*"]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: millrace-debug
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: millrace-debug
subjects:
- kind: ServiceAccount
  name: millrace-debug
  namespace: tekton-pipelines
