{{- /* millrace.checkValues rejects the combinations that values.schema.json cannot explain. */}}
{{- define "millrace.checkValues" }}
  {{- range $name, $keys := .Values.settings }}
    {{- if and $keys (ne $.Values.mode "full") }}
      {{- fail (printf "settings.%s is not allowed in mode %s, where that ConfigMap is Tekton's; change it in Tekton's installation" $name $.Values.mode) }}
    {{- end }}
  {{- end }}

  {{- $set := dict }}
  {{- range $name, $_ := .Values.flags }}{{ $_ := set $set (print "flags." $name) true }}{{ end }}
  {{- range .Values.env }}{{ $_ := set $set (print "env " .name) true }}{{ end }}
  {{- $rejected := list
    (list "flags.mode" "env MILLRACE_MODE" "set the value mode instead")
    (list "flags.namespace" "env SYSTEM_NAMESPACE" "pass --namespace to Helm instead")
    (list "flags.shards" "env SHARDS" "install the kustomize overlay sharded instead")
    (list "flags.watch-namespace" "env WATCH_NAMESPACE" "install the kustomize overlay namespaced instead") }}
  {{- if not .Values.pruning.enabled }}
    {{- $rejected = append $rejected (list "flags.prune-interval" "env PRUNE_INTERVAL" "it needs the permissions that pruning.enabled=true grants") }}
  {{- end }}
  {{- range $entry := $rejected }}
    {{- range initial $entry }}
      {{- if hasKey $set . }}{{ fail (printf "%s is not allowed; %s" . (last $entry)) }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* millrace.checkTekton rejects a mode that does not fit the cluster. Without a cluster, as in helm template, lookup finds nothing. */}}
{{- define "millrace.checkTekton" }}
  {{- $full := eq .Values.mode "full" }}
  {{- range $kind := list "Deployment" "StatefulSet" }}
    {{- range (lookup "apps/v1" $kind "" "").items }}
      {{- if eq .metadata.name "tekton-pipelines-controller" }}
        {{- if and $full .spec.replicas }}
          {{- fail (printf "Tekton's controller is running in %s; set mode=trial, or stop Tekton as docs/operate/migration.md describes" .metadata.namespace) }}
        {{- else if and (not $full) (ne .metadata.namespace $.Release.Namespace) }}
          {{- fail (printf "mode %s must be installed in Tekton's namespace; pass --namespace %s" $.Values.mode .metadata.namespace) }}
        {{- end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and (not $full) (lookup "v1" "Namespace" "" "kube-system") (not (.Capabilities.APIVersions.Has "tekton.dev/v1")) }}
    {{- fail (printf "mode %s needs Tekton's CRDs, which this cluster lacks; install Tekton, or set mode=full" .Values.mode) }}
  {{- end }}
{{- end }}

{{- /*
millrace.checkKeepPolicy protects runs and settings. An upgrade or rollback out of mode full deletes each CRD whose live object lacks
the keep policy, even if the release never managed to write that CRD. So an existing object must have the policy before it enters
a release, and when it leaves. Only in mode full does the Deployment have no --mode.
*/}}
{{- define "millrace.checkKeepPolicy" }}
  {{- $namespace := .Release.Namespace }}
  {{- $controller := lookup "apps/v1" "Deployment" $namespace "millrace-controller" }}
  {{- if or (eq .Values.mode "full") (and .Release.IsUpgrade $controller (not (toJson $controller.spec | contains "--mode="))) }}
    {{- $existing := list (lookup "v1" "ConfigMap" $namespace "feature-flags") (lookup "v1" "ConfigMap" $namespace "config-defaults") }}
    {{- range concat (.Files.Get "rendered/crds.json" | mustFromJson) (.Files.Get "rendered/full.json" | mustFromJson) }}
      {{- if or (eq .kind "CustomResourceDefinition") (and (eq .kind "Namespace") (eq $namespace "tekton-pipelines") (not (include "millrace.migrated" $))) }}
        {{- $existing = append $existing (lookup .apiVersion .kind "" .metadata.name) }}
      {{- end }}
    {{- end }}
    {{- $exposed := list }}
    {{- range compact $existing }}
      {{- if ne (dig "annotations" "helm.sh/resource-policy" "" .metadata) "keep" }}
        {{- $exposed = append $exposed (printf "%s/%s" (lower .kind | replace "customresourcedefinition" "crd") .metadata.name) }}
      {{- end }}
    {{- end }}
    {{- with $exposed }}
      {{- $fix := printf "kubectl -n %s annotate --overwrite %s helm.sh/resource-policy=keep" $namespace (join " " .) }}
      {{- fail (printf "Helm could delete existing objects that hold runs or settings. Protect them, and try again:\n%s" $fix) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /*
millrace.migrated is not empty if Tekton's installation provides the objects that the kustomize component migrated leaves out.
An installation that already has its own roles keeps them, because Helm would delete them.
*/}}
{{- define "millrace.migrated" }}
  {{- if not (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "millrace-view") }}
    {{- if or .Values.migrated (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "tekton-aggregate-view") }}true{{ end }}
  {{- end }}
{{- end }}
