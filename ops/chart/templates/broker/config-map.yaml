apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "gomq.name" . }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
data:
  users.json: |
    {{ include "gomq.users" . }}
  # Not in the pods' template, so that a change restarts no broker.
  replicas: "{{ .Values.replicas }}"
  # The next upgrade compares it.
  layout: {{ include "gomq.layout" . }}
