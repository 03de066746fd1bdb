{{- /*
Helm installs the ConfigMaps even when they are empty. Otherwise the controller would create them, and Helm could not set a key later.
helm template, which sees no cluster, omits an empty one: kubectl apply would delete the keys of an earlier apply.
*/}}
{{- if eq .Values.mode "full" }}
  {{- range $name, $keys := .Values.settings }}
    {{- if not (or $keys (lookup "v1" "Namespace" "" "kube-system")) }}{{ continue }}{{ end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    {{- with $keys }}
data:
      {{- range $key, $value := . }}
  {{ $key }}: {{ include "millrace.string" $value | toJson }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
