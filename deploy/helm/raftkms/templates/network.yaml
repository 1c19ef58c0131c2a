{{ include "raftkms.object" (list . "network.yaml" "Service") }}
{{- if .Values.networkPolicy.enabled }}
---
{{- $policy := include "raftkms.object" (list . "network.yaml" "NetworkPolicy") | fromYaml }}
{{- range $policy.spec.egress }}
  {{- if eq (int (first .ports).port) 53 }}{{ include "raftkms.set" (list . (dict "to" $.Values.networkPolicy.dnsPeers)) }}{{ end }}
{{- end }}
{{- $_ := set $policy.spec "ingress" (concat $policy.spec.ingress .Values.networkPolicy.extraIngress) }}
{{- $_ = set $policy.spec "egress" (concat $policy.spec.egress .Values.networkPolicy.extraEgress) }}
{{ toYaml $policy }}
{{- end }}
