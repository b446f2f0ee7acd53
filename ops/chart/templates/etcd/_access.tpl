{{/* The URL of a member of the chart's own etcd, without its port. Takes (list ordinal root). */}}
{{- define "gomq.etcdOrigin" -}}
{{- $root := index . 1 }}{{ $name := printf "%s-etcd" (include "gomq.name" $root) -}}
{{ include "gomq.scheme" $root }}://{{ $name }}-{{ index . 0 }}.{{ $name }}.{{ $root.Release.Namespace }}.svc
{{- end }}

{{/* The Secrets with which the brokers log in to their etcd: JSON with the fields of the value `etcd.login`. */}}
{{- define "gomq.etcdLogin" -}}
{{- $login := dict -}}
{{- if and (include "gomq.isCluster" .) .Values.etcd.endpoints -}}
{{- $login = .Values.etcd.login -}}
{{- else if and (include "gomq.hasOwnEtcd" .) .Values.tls.enabled -}}
{{- $secret := printf "%s-etcd-tls" (include "gomq.name" .) -}}
{{- $login = dict "caSecret" $secret "certificateSecret" $secret -}}
{{- end -}}
{{- toJson $login -}}
{{- end }}
