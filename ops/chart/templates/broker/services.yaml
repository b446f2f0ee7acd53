{{- $name := include "gomq.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    app: {{ $name }}
    app.kubernetes.io/component: brokers
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  # A name for each broker: clients are sent from broker to broker by these.
  clusterIP: None
  # The brokers find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: gomq, port: 9000 }
    - { name: http, port: 8000 }
    - { name: mqtt, port: 1883 }
    - { name: replication, port: 9100 }
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-clients
  labels:
    app: {{ $name }}
    {{- include "gomq.labels" . | nindent 4 }}
spec:
  # Leads to brokers that are ready, and to no other.
  selector: { app: {{ $name }} }
  ports:
    - { name: gomq, port: 9000 }
    - { name: http, port: 8000{{ if .Values.tls.enabled }}, appProtocol: https{{ end }} }
    - { name: mqtt, port: 1883 }
