{{- if include "gomq.isCluster" . }}
{{- $name := include "gomq.name" . }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  # More than half of the brokers must be there for a publish to be acknowledged.
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ $name }} }
{{- end }}
