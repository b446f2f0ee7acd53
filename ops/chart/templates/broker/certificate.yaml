{{- if .Values.tls.enabled }}
{{- $name := include "gomq.name" . }}
{{- if not .Values.tls.issuerRef }}
{{ include "gomq.authority" (list $name .) }}
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-tls
  commonName: {{ $name }}-clients
  dnsNames:
    {{- range splitList "," (include "gomq.dnsNames" (list (printf "%s-clients" $name) .Release.Namespace .)) }}
    - {{ . }}
    {{- end }}
    # Wildcards, so that a new broker needs no new certificate.
    - "*.{{ $name }}.{{ .Release.Namespace }}.svc"
    - "*.{{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}"
    {{- if .Values.external.enabled }}
    - {{ $name }}.{{ .Values.external.domain }}
    {{- range until (int .Values.replicas) }}
    - {{ $name }}-{{ . }}.{{ $.Values.external.domain }}
    {{- end }}
    {{- end }}
    # For kubectl port-forward and kubectl exec.
    - localhost
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA, rotationPolicy: Always }
  issuerRef: {{ toJson (default (dict "kind" "Issuer" "name" (printf "%s-ca" $name)) .Values.tls.issuerRef) }}
{{- end }}
