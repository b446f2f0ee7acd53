{{- if include "gomq.hasOwnEtcd" . }}
{{- $name := printf "%s-etcd" (include "gomq.name" .) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
{{- end }}
