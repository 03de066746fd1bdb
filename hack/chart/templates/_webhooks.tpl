{{- /*
millrace.keepNarrowedSelectors copies into a webhook configuration each live namespaceSelector that another field manager has
narrowed, as AKS does. A selector is one atomic field, so server-side apply reports a conflict for any other value. A selector
that lacks one of the chart's requirements is not copied, so that --force-conflicts restores it.
*/}}
{{- define "millrace.keepNarrowedSelectors" }}
  {{- $live := lookup .apiVersion .kind "" .metadata.name }}
  {{- $edited := dict }}
  {{- range $webhook := $live.webhooks }}
    {{- $key := printf "k:{\"name\":%q}" $webhook.name }}
    {{- range $live.metadata.managedFields }}
      {{- if and (ne (toString .manager) "helm") (hasKey (dig "fieldsV1" "f:webhooks" $key dict .) "f:namespaceSelector") }}
        {{- $_ := set $edited $webhook.name $webhook.namespaceSelector }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- range .webhooks }}
    {{- $selector := get $edited .name }}
    {{- if and .namespaceSelector $selector (not (include "millrace.missingRequirements" (list .namespaceSelector $selector))) }}
      {{- $_ := set . "namespaceSelector" $selector }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* millrace.missingRequirements prints the key of each requirement that the first of two selectors has and the second lacks. */}}
{{- define "millrace.missingRequirements" }}
  {{- $live := last . }}
  {{- range $key, $value := (first .).matchLabels }}
    {{- if ne (dig "matchLabels" $key "" $live) $value }}{{ $key }}{{ end }}
  {{- end }}
  {{- range $wanted := (first .).matchExpressions }}
    {{- $found := false }}
    {{- range $live.matchExpressions }}
      {{- if and (eq .key $wanted.key) (eq .operator "NotIn") (eq $wanted.operator "NotIn") }}
        {{- $found = or $found (deepEqual (uniq .values) (concat .values $wanted.values | uniq)) }}
      {{- else }}
        {{- $found = or $found (deepEqual . $wanted) }}
      {{- end }}
    {{- end }}
    {{- if not $found }}{{ $wanted.key }}{{ end }}
  {{- end }}
{{- end }}
