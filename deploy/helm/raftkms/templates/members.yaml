{{- $set := include "raftkms.object" (list . "members.yaml" "StatefulSet") | fromYaml }}
{{- $_ := set $set.spec "replicas" .Values.replicas }}

{{- $metadata := $set.spec.template.metadata }}
{{- $_ = merge $metadata.labels .Values.podLabels }}
{{- include "raftkms.set" (list $metadata (dict "annotations" .Values.podAnnotations)) }}

{{- $pod := $set.spec.template.spec }}
{{- include "raftkms.set" (list $pod (pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "priorityClassName" "serviceAccountName")) }}
{{- include "raftkms.set" (list (first $pod.topologySpreadConstraints) .Values.spread) }}
{{- range concat $pod.initContainers $pod.containers }}
  {{- $_ = set . "image" (include "raftkms.image" $) }}
{{- end }}
{{- range $pod.volumes }}
  {{- if eq .name "scripts" }}{{ $_ = set .configMap "name" (include "raftkms.scripts" $) }}{{ end }}
  {{- if eq .name "notify" }}{{ include "raftkms.set" (list .secret (dict "secretName" ($.Values.notify).existingSecret)) }}{{ end }}
{{- end }}
{{- $_ = set $pod "volumes" (concat $pod.volumes .Values.extraVolumes) }}

{{- $member := first $pod.containers }}
{{- $_ = mergeOverwrite $member.resources .Values.resources }}
{{- include "raftkms.set" (list $member (dict "env" .Values.env "volumeMounts" (concat $member.volumeMounts .Values.extraVolumeMounts))) }}

{{- $claim := (first $set.spec.volumeClaimTemplates).spec }}
{{- include "raftkms.set" (list $claim (dict "storageClassName" .Values.storage.className)) }}
{{- include "raftkms.set" (list $claim.resources.requests (dict "storage" .Values.storage.size)) }}
{{- toYaml $set }}
---
{{- $budget := include "raftkms.object" (list . "members.yaml" "PodDisruptionBudget") | fromYaml }}
{{- $_ = set $budget.spec "maxUnavailable" .Values.maxUnavailable }}
{{ toYaml $budget }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "raftkms.scripts" . }}
  namespace: {{ .Release.Namespace | quote }}
  # Old pods need the old script until `update` has run.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
data:
  {{- (.Files.Glob "manifests/member.sh").AsConfig | nindent 2 }}
