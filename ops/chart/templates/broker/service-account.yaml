apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "gomq.name" . }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
