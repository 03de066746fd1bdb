apiVersion: v1
kind: ServiceAccount
metadata:
  name: millrace-controller
  namespace: tekton-pipelines
---
# Permissions in every namespace with runs. The namespaced overlay turns this into a Role.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-controller
rules:
- apiGroups: [tekton.dev]
  resources: [taskruns, tasks, stepactions, pipelineruns, pipelines, customruns]
  verbs: [get, list, watch]
# The controller copies a definition's labels to its run. It also creates a PipelineRun's
# child runs, and cancels them through spec.status.
- apiGroups: [tekton.dev]
  resources: [taskruns, customruns, pipelineruns]
  verbs: [create, patch]
- apiGroups: [tekton.dev]
  resources: [taskruns/status, pipelineruns/status]
  verbs: [patch]
# To read the settings of the built-in resolvers, and to notice that a ConfigMap has changed since a pod read it.
# The controller lists and watches the labelled ConfigMaps of namespaces only if per-namespace-configuration is on.
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch]
# To pin the remote definitions of a PipelineRun, to call external resolvers, and to record build caches.
- apiGroups: [resolution.tekton.dev]
  resources: [resolutionrequests]
  # Runs that share pins are added as owners, which also needs delete on OpenShift. An incomplete set of pins is deleted.
  verbs: [get, create, patch, delete]
- apiGroups: [resolution.tekton.dev]
  resources: [resolutionrequests/status]
  verbs: [patch]
# Only for dry runs, which pass remote definitions through admission policies.
- apiGroups: [tekton.dev]
  resources: [tasks, pipelines, stepactions]
  verbs: [create]
# To verify the signatures of resolved Tasks and Pipelines.
- apiGroups: [tekton.dev]
  resources: [verificationpolicies]
  verbs: [list]
# Pods and child runs set blockOwnerDeletion, for which the
# OwnerReferencesPermissionEnforcement admission plugin requires this verb.
- apiGroups: [tekton.dev]
  resources: [taskruns/finalizers, pipelineruns/finalizers]
  verbs: [update]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, create, delete, patch]
# For workspaces with a volumeClaimTemplate.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, create, patch, delete] # patch and delete are for reruns and cleanup
# Affinity assistants: those of the per-run coschedule modes, and those that Tekton left.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, create, delete]
# To read a ServiceAccount's credentials and pull secrets, and to notice that a Secret has changed since a pod read it.
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get]
# To notice that the Service variables of a prestarted pod are out of date.
- apiGroups: [""]
  resources: [services]
  verbs: [list]
- apiGroups: [""]
  resources: [limitranges]
  verbs: [list, watch]
# Results that do not fit a termination message (results-from: sidecar-logs), the errors that a workspace transfer retries, and kept logs.
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
- apiGroups: [""]
  resources: [events]
  verbs: [create, patch, list] # only events report a pod's volume errors
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: millrace-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: millrace-controller
subjects:
- kind: ServiceAccount
  name: millrace-controller
  namespace: tekton-pipelines
---
# Permissions on cluster-scoped resources.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: millrace-cluster
rules:
# To report that a run's node is not ready, and to move an affinity assistant off a cordoned node.
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
# To prestart only pods that cannot preempt others.
- apiGroups: [scheduling.k8s.io]
  resources: [priorityclasses]
  verbs: [list]
# To prestart a pod with an fsGroup if its volume ignores that setting.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
# To authenticate and authorize requests to /debug. See debug.yaml.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
# To check that the policy exists before the controller creates a pod that is already ready. See policy.yaml.
- apiGroups: [admissionregistration.k8s.io]
  resources: [validatingadmissionpolicies, validatingadmissionpolicybindings]
  resourceNames: [millrace-sidecars]
  verbs: [list, watch]
# To wait at startup while Tekton is running.
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations]
  resourceNames: [webhook.pipeline.tekton.dev]
  verbs: [get]
- apiGroups: [apps]
  resources: [deployments]
  resourceNames: [tekton-pipelines-controller, tekton-pipelines-webhook]
  verbs: [get]
# To keep the caBundle of the webhooks up to date.
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
  resourceNames: [millrace-webhook]
  verbs: [list, watch, patch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [tasks.tekton.dev, taskruns.tekton.dev, pipelines.tekton.dev, pipelineruns.tekton.dev]
  verbs: [list, watch, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: millrace-cluster
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: millrace-cluster
subjects:
- kind: ServiceAccount
  name: millrace-controller
  namespace: tekton-pipelines
---
# Permissions in the controller's namespace: the leader's Lease and the settings.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace-install
  namespace: tekton-pipelines
rules:
# RBAC cannot restrict create or list by name. The leader lists Leases to detect
# remaining shards.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create, list]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [millrace-controller]
  verbs: [get, update, watch]
# Each ConfigMap is read at startup and then watched by name.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [feature-flags, config-defaults, config-observability, config-events, config-artifact-storage]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace-install
  namespace: tekton-pipelines
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: millrace-install
subjects:
- kind: ServiceAccount
  name: millrace-controller
  namespace: tekton-pipelines
---
# Also in that namespace: the webhook's certificate, and the ConfigMaps that Tekton's tools expect.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace-webhook
  namespace: tekton-pipelines
rules:
# RBAC cannot restrict create by name.
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [millrace-webhook-certs]
  verbs: [get, list, watch, update]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [create]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [pipelines-info]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace-webhook
  namespace: tekton-pipelines
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: millrace-webhook
subjects:
- kind: ServiceAccount
  name: millrace-controller
  namespace: tekton-pipelines
