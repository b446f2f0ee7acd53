{{- if .Values.monitoring.alerts }}
{{- $rules := .Files.Get "files/alerts.yml" }}
{{- /* Each metric gets the job of this release. Otherwise the rules of two releases would both fire. */}}
{{- $own := printf "${0}{job=%q}" (include "gomq.scrapeJob" .) }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "gomq.name" . }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- (regexReplaceAll "\\bgomq_\\w+" $rules $own | fromYaml).groups | required "files/alerts.yml must be a link to ops/alerts.yml; let git check out symbolic links" | toYaml | nindent 4 }}
{{- end }}
