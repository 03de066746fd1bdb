# Uses Tekton's namespace, so that tkn and existing ConfigMaps keep working.
apiVersion: v1
kind: Namespace
metadata:
  name: tekton-pipelines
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
