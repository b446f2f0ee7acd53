{{- if .Values.monitoring.dashboard }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gomq.name" . }}-dashboard
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  gomq.json: {{ .Files.Get "files/dashboard.json" | mustFromJson | toRawJson | quote }}
{{- end }}
