# Scales the Deployment "mailer" by the jobs of the queue "emails", also to zero. It needs KEDA 2.14 or newer.
# The URLs are those of the release "mq" in the namespace "default". See docs/operating/kubernetes.md.
apiVersion: keda.sh/v1alpha1
kind: TriggerAuthentication
metadata:
  name: gomq
spec:
  secretTargetRef:
    - { parameter: username, name: gomq-keda, key: username }
    - { parameter: password, name: gomq-keda, key: password }
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: mailer
spec:
  scaleTargetRef: { name: mailer }
  minReplicaCount: 0
  maxReplicaCount: 20
  pollingInterval: 10
  advanced:
    scalingModifiers:
      # Running jobs count, or their workers would be stopped. Of the others only those count that can start:
      # more workers do not help a job that waits for its time, a pause, a limit or its key.
      formula: queued + inWork
      # Jobs for each worker.
      target: "10"
      metricType: AverageValue
  triggers:
    - name: queued
      type: metrics-api
      authenticationRef: { name: gomq }
      metadata:
        url: http://mq-gomq-clients.default.svc:8000/v1/jobs/counts?queue=emails&startable=true
        valueLocation: queued
        authMode: basic
    - name: inWork
      type: metrics-api
      authenticationRef: { name: gomq }
      metadata:
        url: http://mq-gomq-clients.default.svc:8000/v1/jobs/counts?queue=emails
        valueLocation: inWork
        authMode: basic
