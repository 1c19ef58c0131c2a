{{ include "raftkms.object" (list . "network.yaml" "Service") }}
{{- if .Values.networkPolicy.enabled }}
---
{{- $policy := include "raftkms.object" (list . "network.yaml" "NetworkPolicy") | fromYaml }}
{{- range $policy.spec.egress }}
  {{- if eq (int (first .ports).port) 53 }}{{ include "raftkms.set" (list . (dict "to" $.Values.networkPolicy.dnsPeers)) }}{{ end }}
{{- end }}
{{- if (.Values.notify).existingSecret }}
  {{- $ports := list }}
  {{- /* A rule without ports would allow every port. */}}
  {{- range .Values.notify.ports | default (list 443) }}{{ $ports = append $ports (dict "port" . "protocol" "TCP") }}{{ end }}
  {{- $rule := dict "ports" $ports }}
  {{- include "raftkms.set" (list $rule (dict "to" .Values.notify.peers)) }}
  {{- $_ := set $policy.spec "egress" (append $policy.spec.egress $rule) }}
{{- end }}
{{- $_ := set $policy.spec "ingress" (concat $policy.spec.ingress .Values.networkPolicy.extraIngress) }}
{{- $_ = set $policy.spec "egress" (concat $policy.spec.egress .Values.networkPolicy.extraEgress) }}
{{ toYaml $policy }}
{{- end }}
