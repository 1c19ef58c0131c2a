{{/* The chart has no manifests of its own. It applies its values to the manifests in deploy/kubernetes. */}}

{{/* One object as YAML. Takes a list: the top context, a file in manifests/, and a kind. */}}
{{- define "raftkms.object" -}}
{{- $top := index . 0 }}
{{- $file := printf "manifests/%s" (index . 1) }}
{{- $kind := index . 2 }}
{{- $found := dict }}
{{- range splitList "\n---\n" ($top.Files.Get $file) }}
  {{- $object := fromYaml . }}
  {{- if eq (get $object "kind") $kind }}{{ $found = $object }}{{ end }}
{{- end }}
{{- if not $found }}{{ fail (printf "%s has no %s. Copy the chart with cp -rL." $file $kind) }}{{ end }}
{{- $_ := set $found.metadata "namespace" $top.Release.Namespace }}
{{- toYaml $found }}
{{- end }}

{{/* Sets the fields that are not empty. Takes a list: the map to change, and a map of fields. */}}
{{- define "raftkms.set" -}}
{{- $target := first . }}
{{- range $key, $value := last . }}
  {{- if $value }}{{ $_ := set $target $key $value }}{{ end }}
{{- end }}
{{- end }}

{{- define "raftkms.image" -}}
{{- with .Values.image }}
  {{- .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{/* The name ends with a hash, so a changed script reaches only new pods. */}}
{{- define "raftkms.scripts" -}}
raftkms-scripts-{{ .Files.Get "manifests/member.sh" | sha256sum | trunc 10 }}
{{- end }}
