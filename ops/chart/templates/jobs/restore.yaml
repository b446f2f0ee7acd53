{{- if .Values.restore.enabled }}
{{- $name := include "gomq.name" . }}
# The StatefulSet takes this claim for its first broker.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  labels:
    app: {{ $name }}
    {{- include "gomq.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "gomq.claim" .Values.storage | nindent 2 }}
---
# A Job cannot be changed, so each revision has its own.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore-{{ include "gomq.revision" . }}
  labels:
    app: {{ $name }}-restore
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  # Another try continues where the last one stopped.
  backoffLimit: 6
  podFailurePolicy:
    rules:
      # The values are wrong, or the archive is damaged.
      - { action: FailJob, onExitCodes: { operator: In, values: [64, 65] } }
  template:
    metadata:
      labels:
        app: {{ $name }}-restore
        {{- include "gomq.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ include "gomq.serviceAccountName" . }}
      {{- include "gomq.pod" . | nindent 6 }}
      containers:
        - name: gomqctl
          {{- include "gomq.container" . | nindent 10 }}
          command: [gomqctl, log, restore]
          args:
            - {{ quote .Values.archive.url }}
            - /data
            {{- with .Values.restore.log }}
            - {{ printf "--log=%s" . | quote }}
            {{- end }}
            {{- with .Values.restore.to }}
            - {{ printf "--to=%s" . | quote }}
            {{- end }}
          env:
            {{- include "gomq.env" (list "gomq.restoreEnv" .) | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data-{{ $name }}-0 }
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
