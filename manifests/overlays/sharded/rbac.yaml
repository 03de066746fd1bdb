# Access to the shard Leases. The base already grants create and list, and get on the leader's Lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace-sharding
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/component: sharding
    app.kubernetes.io/part-of: millrace
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [millrace-shard-0, millrace-shard-1, millrace-shard-2, millrace-shard-3]
  verbs: [get, update]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [millrace-shards]
  verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace-sharding
  namespace: tekton-pipelines
  labels:
    app.kubernetes.io/component: sharding
    app.kubernetes.io/part-of: millrace
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: millrace-sharding
subjects:
- kind: ServiceAccount
  name: millrace-controller
  namespace: tekton-pipelines
