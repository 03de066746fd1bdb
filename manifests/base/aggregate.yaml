# Aggregates permissions on Tekton resources into the built-in view, edit and admin roles.
# Only the controller writes status. Creating a run is equivalent to creating a pod with any
# ServiceAccount of the namespace, which edit already allows.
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
# For millrace cache list.
- apiGroups: [resolution.tekton.dev]
  resources: [resolutionrequests]
  resourceNames: [millrace-caches]
  verbs: [get]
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
# For millrace cache clear.
- apiGroups: [resolution.tekton.dev]
  resources: [resolutionrequests]
  resourceNames: [millrace-caches]
  verbs: [patch]
---
# The component migrated leaves out the two roles above, so the next two repeat their rules for caches.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-caches-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- {apiGroups: [resolution.tekton.dev], resources: [resolutionrequests], resourceNames: [millrace-caches], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-caches-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- {apiGroups: [resolution.tekton.dev], resources: [resolutionrequests], resourceNames: [millrace-caches], verbs: [patch]}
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
