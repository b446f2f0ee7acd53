{{- if and .Values.networkPolicy.enabled (include "gomq.hasOwnEtcd" .) }}
{{- $name := include "gomq.name" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-etcd
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: { app: {{ $name }}-etcd }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: {{ $name }}-etcd }
    # A program that can write to etcd chooses the leader.
    - ports: [{ port: 2379 }]
      from:
        - podSelector:
            matchLabels: { app: {{ $name }} }
{{- end }}
