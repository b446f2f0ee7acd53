{{- if not .Values.existingSecret }}
{{- $name := include "gomq.name" . }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive an uninstall too.
    helm.sh/resource-policy: keep
data:
  {{- range list "admin-password" "cluster-secret" "prometheus-password" }}
  {{ . }}: {{ get $kept . | default (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
{{- end }}
