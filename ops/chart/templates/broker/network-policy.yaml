{{- if .Values.networkPolicy.enabled }}
{{- $name := include "gomq.name" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: { app: {{ $name }} }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: {{ $name }} }
    - ports: [{ port: 9000 }, { port: 8000 }, { port: 1883 }{{ if .Values.external.enabled }}, { port: 9010 }{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector:
            matchLabels: { app: {{ $name }}-admin }
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
