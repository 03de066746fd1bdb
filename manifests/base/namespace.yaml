# Uses Tekton's namespace, so that tkn and existing ConfigMaps keep working.
# The annotations stop Argo CD, Helm and Flux from deleting a namespace, and with it the settings.
apiVersion: v1
kind: Namespace
metadata:
  name: tekton-pipelines
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/warn: restricted
---
# Holds the resolvers' ConfigMaps. It must exist even if empty: a tenant who created it
# could configure the resolvers for everyone.
apiVersion: v1
kind: Namespace
metadata:
  name: tekton-pipelines-resolvers
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
