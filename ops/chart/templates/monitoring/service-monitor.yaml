{{- if .Values.monitoring.serviceMonitor }}
{{- $name := include "gomq.name" . }}
# The operator takes the name of a user only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-prometheus
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
data:
  username: {{ b64enc "prometheus" }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The headless service, which also has the brokers that are not ready.
  selector:
    matchLabels: { app: {{ $name }}, app.kubernetes.io/component: brokers }
  endpoints:
    - port: http
      scheme: {{ include "gomq.scheme" . }}
      basicAuth:
        username: { name: {{ $name }}-prometheus, key: username }
        password: { name: {{ include "gomq.secretName" . }}, key: prometheus-password }
      {{- if .Values.tls.enabled }}
      tlsConfig:
        serverName: {{ $name }}-clients.{{ .Release.Namespace }}.svc
        ca:
          secret: { name: {{ $name }}-tls, key: ca.crt }
      {{- end }}
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ include "gomq.scrapeJob" . }} }
        # The address of a pod changes with each restart.
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
