{{- $name := include "gomq.name" . -}}
# gomqctl logs in, and fails unless the brokers store publishes.
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels:
    app: {{ $name }}-admin
    {{- include "gomq.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: test
spec:
  {{- include "gomq.adminPod" (list (list "cluster") .) | nindent 2 }}
