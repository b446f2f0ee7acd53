{{- if and .Values.tls.enabled (include "gomq.hasOwnEtcd" .) }}
{{- $name := printf "%s-etcd" (include "gomq.name" .) }}
# etcd lets in every certificate of its authority, so it shares the authority with nothing else.
{{ include "gomq.authority" (list $name .) }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-tls
  commonName: {{ $name }}
  # A member looks these names up to check the address of a peer, so none is a wildcard.
  dnsNames:
    - {{ $name }}
    {{- range until 3 }}
    - {{ $name }}-{{ . }}.{{ $name }}.{{ $.Release.Namespace }}.svc
    {{- end }}
    - localhost
  # As long as the authority: brokers before 0.8.0 read their certificate for etcd only when they start.
  duration: 175200h
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA, rotationPolicy: Always }
  issuerRef: { kind: Issuer, name: {{ $name }}-ca }
{{- end }}
