{{- /* The objects come from rendered/, which make manifests writes from the kustomize overlays. The templates only apply the values. */}}
{{- include "millrace.checkValues" . }}
{{- include "millrace.checkTekton" . }}
{{- include "millrace.checkKeepPolicy" . }}

{{- $variant := .Values.mode }}
{{- if gt (int .Values.replicas) 1 }}{{ $variant = print $variant "+ha" }}{{ end }}
{{- if .Values.pruning.enabled }}{{ $variant = print $variant "+pruning" }}{{ end }}
{{- $files := list $variant }}
{{- if eq .Values.mode "full" }}{{ $files = append $files "crds" }}{{ end }}
{{- if .Values.monitoring.enabled }}{{ $files = append $files "monitoring" }}{{ end }}

{{- $migrated := include "millrace.migrated" . }}
{{- /* As in the component migrated, the metrics Service needs a value for each label that Tekton's Service selected by. */}}
{{- $selected := dict "app.kubernetes.io/instance" "default" "app.kubernetes.io/part-of" "millrace" }}
{{- $selected = mergeOverwrite $selected (pick (.Values.podLabels | default dict) "app.kubernetes.io/instance" "app.kubernetes.io/part-of") }}
{{- range $file := $files }}
  {{- range $.Files.Get (printf "rendered/%s.json" $file) | replace "@NAMESPACE@" $.Release.Namespace | mustFromJson }}
    {{- if eq $file "monitoring" }}
      {{- $_ := mergeOverwrite . (dict "metadata" (dict "labels" $.Values.monitoring.labels)) }}
    {{- else if and (eq .kind "Deployment") (eq .metadata.name "millrace-controller") }}
      {{- include "millrace.configureController" (list . $.Values) }}
      {{- if $migrated }}{{ $_ := mergeOverwrite .spec.template.metadata.labels $selected }}{{ end }}
    {{- else if and $migrated (eq .kind "Service") (eq .metadata.name "tekton-pipelines-controller") }}
      {{- $_ := mergeOverwrite .spec.selector $selected }}
    {{- else if hasSuffix "WebhookConfiguration" .kind }}
      {{- include "millrace.keepNarrowedSelectors" . }}
    {{- else if and (eq .kind "ServiceAccount") (eq .metadata.name "millrace-controller") $.Values.serviceAccount.annotations }}
      {{- $_ := mergeOverwrite .metadata (dict "annotations" $.Values.serviceAccount.annotations) }}
    {{- end }}
    {{- /* An installation in any other namespace reads the resolvers' ConfigMaps from its own. */}}
    {{- if and (eq .kind "Namespace") (or $migrated (ne $.Release.Namespace "tekton-pipelines")) }}
    {{- else if not (and $migrated (regexMatch "^((millrace|tekton-aggregate)-(view|edit)|millrace-info)$" .metadata.name)) }}
---
{{ toYaml . }}
    {{- end }}
  {{- end }}
{{- end }}
