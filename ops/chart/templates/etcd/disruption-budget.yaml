{{- if include "gomq.hasOwnEtcd" . }}
{{- $name := printf "%s-etcd" (include "gomq.name" .) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  # Without two of its three members, etcd is down, and the brokers cannot fail over.
  maxUnavailable: 1
  selector:
    matchLabels: { app: {{ $name }} }
{{- end }}
