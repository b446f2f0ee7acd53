{{/* The variables of a broker. Kubernetes expands $(NAME) only if NAME stands further up. */}}
{{- define "gomq.brokerEnv" -}}
{{- $name := include "gomq.name" . -}}
{{- $self := printf "$(GOMQ_NODE_ID).%s.$(NAMESPACE).svc" $name -}}
- name: NAMESPACE
  valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
- name: GOMQ_NODE_ID
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
# Images before 0.13.0 turn it on.
- { name: GOMQ_INSECURE, value: "false" }
- { name: GOMQ_USERS_FILE, value: /secrets/users.json }
{{- $hosts := list }}
{{- if .Values.ingress.enabled }}{{ $hosts = append $hosts .Values.ingress.host }}{{ end }}
{{- if .Values.external.enabled }}{{ $hosts = append $hosts (printf "%s.%s" $name .Values.external.domain) }}{{ end }}
{{- range list (printf "%s-clients" $name) $name (printf "$(GOMQ_NODE_ID).%s" $name) }}
{{- $hosts = append $hosts (include "gomq.dnsNames" (list . "$(NAMESPACE)" $)) }}
{{- end }}
- { name: GOMQ_HTTP_HOSTS, value: {{ join "," $hosts | quote }} }
{{- if .Values.external.enabled }}
# The port that a native client comes in by decides which address of the leader it gets.
- { name: GOMQ_TCP, value: "0.0.0.0:9010" }
- { name: GOMQ_TCP_INSIDE, value: "0.0.0.0:9000" }
{{- end }}
{{- if .Values.tls.enabled }}
- { name: GOMQ_TLS_CERT, value: /secrets/tls.crt }
- { name: GOMQ_TLS_KEY, value: /secrets/tls.key }
{{- end }}
{{- if include "gomq.isCluster" . }}
{{ include "gomq.clusterEnv" . }}
- { name: GOMQ_REPLICATION, value: "0.0.0.0:9100" }
- name: GOMQ_CLUSTER_SECRET
  valueFrom: { secretKeyRef: { name: {{ include "gomq.secretName" . }}, key: cluster-secret } }
{{- if .Values.tls.enabled }}
- { name: GOMQ_REPLICATION_TLS, value: only }
- { name: GOMQ_CLUSTER_CA, value: /secrets/ca.crt }
{{- end }}
{{- if .Values.external.enabled }}
- { name: GOMQ_ADVERTISE_TCP, value: "{{ if .Values.external.singleAddress }}{{ $name }}{{ else }}$(GOMQ_NODE_ID){{ end }}.{{ .Values.external.domain }}:9000" }
- { name: GOMQ_ADVERTISE_TCP_INSIDE, value: "{{ $self }}:9000" }
{{- else }}
- { name: GOMQ_ADVERTISE_TCP, value: "{{ $self }}:9000" }
{{- end }}
- { name: GOMQ_ADVERTISE_HTTP, value: "{{ $self }}:8000" }
- { name: GOMQ_ADVERTISE_REPLICATION, value: "{{ $self }}:9100" }
{{- end }}
{{- with .Values.environment }}
- { name: GOMQ_ENVIRONMENT, value: {{ quote . }} }
{{- end }}
{{- if (.Values.jwt).existingSecret }}
- { name: GOMQ_JWT_KEYS, value: /secrets/jwt-keys.json }
{{- end }}
{{- if (.Values.oidc).issuer }}
- { name: GOMQ_OIDC_ISSUER, value: {{ quote .Values.oidc.issuer }} }
- { name: GOMQ_OIDC_CLIENT_ID, value: {{ quote .Values.oidc.clientId }} }
{{- $hasComma := contains "," (join "" .Values.oidc.roles) }}
- { name: GOMQ_OIDC_ROLES, value: {{ ternary (toJson .Values.oidc.roles) (join "," .Values.oidc.roles) $hasComma | quote }} }
- { name: GOMQ_OIDC_SCOPES, value: {{ quote .Values.oidc.scopes }} }
- { name: GOMQ_OIDC_NAME_CLAIM, value: {{ quote .Values.oidc.nameClaim }} }
- { name: GOMQ_OIDC_GROUPS_CLAIM, value: {{ quote .Values.oidc.groupsClaim }} }
{{- with .Values.oidc.existingSecret }}
- name: GOMQ_OIDC_CLIENT_SECRET
  valueFrom: { secretKeyRef: { name: {{ quote . }}, key: client-secret } }
{{- end }}
{{- end }}
{{- with .Values.archive.url }}
- { name: GOMQ_ARCHIVE, value: {{ quote . }} }
{{- end }}
{{ include "gomq.sharedEnv" . }}
{{- end }}

{{/* The variables of the restore Job. It gets the heap that a broker gives itself: half of the memory limit. */}}
{{- define "gomq.restoreEnv" -}}
{{- $limit := .Values.resources.limits.memory -}}
{{- $unit := regexFind "[A-Za-z]+" $limit -}}
{{- $bytes := mulf (trimSuffix $unit $limit) (get (dict "M" 1e6 "G" 1e9 "Mi" 1048576 "Gi" 1073741824) $unit) -}}
- { name: NODE_OPTIONS, value: --max-old-space-size={{ div (int64 $bytes) 2097152 }} }
{{ include "gomq.sharedEnv" . }}
{{- end }}

{{/* The variables of a broker that the restore Job needs too. */}}
{{- define "gomq.sharedEnv" -}}
{{- with .Values.archive.region }}
- { name: AWS_REGION, value: {{ quote . }} }
{{- end }}
{{- with .Values.archive.endpoint }}
- { name: AWS_ENDPOINT_URL, value: {{ quote . }} }
{{- end }}
{{- with $secret := .Values.archive.existingSecret }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
- name: {{ . }}
  valueFrom: { secretKeyRef: { name: {{ quote $secret }}, key: {{ . }} } }
{{- end }}
{{- end }}
{{- end }}

{{/* Adds the value `env` to variables, or replaces them: Kubernetes refuses a name twice. Takes (list template root). */}}
{{- define "gomq.env" -}}
{{- $root := index . 1 }}{{ $names := list }}{{ $byName := dict }}{{ $all := list -}}
{{- range concat (include (index . 0) $root | fromYamlArray) $root.Values.env -}}
{{- $names = append $names .name }}{{ $_ := set $byName .name . -}}
{{- end -}}
{{- range uniq $names }}{{ $all = append $all (get $byName .) }}{{ end -}}
{{- toYaml $all -}}
{{- end }}

{{/* Which cluster a broker belongs to, and how it reaches etcd. */}}
{{- define "gomq.clusterEnv" -}}
{{- $login := include "gomq.etcdLogin" . | fromJson -}}
- { name: GOMQ_CLUSTER, value: {{ include "gomq.clusterName" . | quote }} }
- name: GOMQ_REPLICAS
  valueFrom: { configMapKeyRef: { name: {{ include "gomq.name" . }}, key: replicas } }
# Only this broker may begin the cluster, so two empty ones never begin it beside a restored one.
- { name: GOMQ_BOOTSTRAP_NODE, value: {{ include "gomq.name" . }}-0 }
- { name: GOMQ_PRE_STOP_TIMEOUT_MS, value: "{{ mul .Values.preStopTimeoutSeconds 1000 }}" }
{{- if include "gomq.hasOwnEtcd" . }}
- name: GOMQ_ETCD
  value: {{ range $i := until 3 }}{{ if $i }},{{ end }}{{ include "gomq.etcdOrigin" (list $i $) }}:2379{{ end }}
{{- else }}
- { name: GOMQ_ETCD, value: {{ join "," .Values.etcd.endpoints | quote }} }
{{- end }}
{{- if $login.caSecret }}
- { name: GOMQ_ETCD_CA, value: /secrets/etcd-ca.crt }
{{- end }}
{{- if $login.certificateSecret }}
- { name: GOMQ_ETCD_CERT, value: /secrets/etcd.crt }
- { name: GOMQ_ETCD_KEY, value: /secrets/etcd.key }
{{- end }}
{{- with $login.userSecret }}
- name: GOMQ_ETCD_USER
  valueFrom: { secretKeyRef: { name: {{ quote . }}, key: username } }
- name: GOMQ_ETCD_PASSWORD
  valueFrom: { secretKeyRef: { name: {{ quote . }}, key: password } }
{{- end }}
{{- end }}

{{/* The file of --users-file. The passwords are files beside it. */}}
{{- define "gomq.users" -}}
{{- $all := list "#" -}}
{{- $users := list (dict "name" "admin" "passwordFile" "admin-password" "administer" $all "publish" $all "subscribe" $all) -}}
{{- if .Values.monitoring.serviceMonitor -}}
{{- $users = append $users (dict "name" "prometheus" "passwordFile" "prometheus-password" "roles" (list "monitor")) -}}
{{- end -}}
{{- range $user := .Values.users -}}
{{- $users = append $users (set (omit $user "existingSecret") "passwordFile" (include "gomq.passwordFile" $user)) -}}
{{- end -}}
{{- toJson (dict "users" $users) -}}
{{- end }}

{{/* Takes an entry of the value `users`. Not every name of a user can name a file. */}}
{{- define "gomq.passwordFile" -}}
password-{{ sha256sum .name | trunc 16 }}
{{- end }}

{{/* The volume with the files that the variables name. */}}
{{- define "gomq.secretsVolume" -}}
{{- $name := include "gomq.name" . -}}
{{- $login := include "gomq.etcdLogin" . | fromJson -}}
- name: secrets
  projected:
    sources:
      - configMap:
          name: {{ $name }}
          items: [{ key: users.json, path: users.json }]
      - secret:
          name: {{ include "gomq.secretName" . }}
          items:
            - { key: admin-password, path: admin-password }
            {{- if .Values.monitoring.serviceMonitor }}
            - { key: prometheus-password, path: prometheus-password }
            {{- end }}
      {{- range .Values.users }}
      - secret:
          name: {{ quote .existingSecret }}
          items: [{ key: password, path: {{ include "gomq.passwordFile" . }} }]
      {{- end }}
      {{- with (.Values.jwt).existingSecret }}
      - secret:
          name: {{ quote . }}
          items: [{ key: keys.json, path: jwt-keys.json }]
      {{- end }}
      {{- if .Values.tls.enabled }}
      - secret: { name: {{ $name }}-tls }
      {{- end }}
      {{- with $login.caSecret }}
      - secret:
          name: {{ quote . }}
          items: [{ key: ca.crt, path: etcd-ca.crt }]
      {{- end }}
      {{- with $login.certificateSecret }}
      - secret:
          name: {{ quote . }}
          items: [{ key: tls.crt, path: etcd.crt }, { key: tls.key, path: etcd.key }]
      {{- end }}
{{- end }}
