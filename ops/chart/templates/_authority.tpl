{{/* An authority of cert-manager: the Issuer NAME-ca, whose certificate is in the Secret NAME-ca. Takes (list NAME root). */}}
{{- define "gomq.authority" -}}
{{- $name := index . 0 }}{{ $root := index . 1 -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  labels:
    {{- include "gomq.labels" $root | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  labels:
    {{- include "gomq.labels" $root | nindent 4 }}
spec:
  isCA: true
  commonName: {{ $name }} authority
  secretName: {{ $name }}-ca
  # Twenty years, with one key: clients keep a copy of this certificate.
  duration: 175200h
  privateKey: { algorithm: ECDSA, rotationPolicy: Never }
  issuerRef: { kind: Issuer, name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-ca
  labels:
    {{- include "gomq.labels" $root | nindent 4 }}
spec:
  ca: { secretName: {{ $name }}-ca }
{{- end }}
