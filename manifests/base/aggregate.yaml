# What those may do to Tasks and runs who have view, edit or admin, in a namespace or in
# all: the API server adds it to these ClusterRoles of its own by the labels. No status is
# among it, which is the controller's to write. Who may make a run may make a pod that does
# as much, with any ServiceAccount of the namespace, and edit lets them do that anyway.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-view
  labels:
    app.kubernetes.io/part-of: millrace
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [tekton.dev]
  resources: [tasks, taskruns, pipelines, pipelineruns, stepactions, customruns]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-edit
  labels:
    app.kubernetes.io/part-of: millrace
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [tekton.dev]
  resources: [tasks, taskruns, pipelines, pipelineruns, stepactions, customruns]
  verbs: [create, update, patch, delete, deletecollection]
---
# The Tekton Dashboard binds the next two roles by name.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: tekton-aggregate-view
  labels:
    app.kubernetes.io/part-of: millrace
rules:
- apiGroups: [tekton.dev]
  resources: [tasks, taskruns, pipelines, pipelineruns, stepactions, customruns]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: tekton-aggregate-edit
  labels:
    app.kubernetes.io/part-of: millrace
rules:
- apiGroups: [tekton.dev]
  resources: [tasks, taskruns, pipelines, pipelineruns, stepactions, customruns]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
