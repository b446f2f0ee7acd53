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
      # The lag would be 0 while jobs run or wait for a retry, and their workers would be stopped.
      # Delayed and blocked jobs need no worker until they are queued.
      formula: queued + inWork + retrying
      # Jobs for each worker.
      target: "10"
      metricType: AverageValue
  triggers:
    - name: queued
      type: metrics-api
      authenticationRef: { name: gomq }
      metadata:
        url: http://mq-gomq-clients.default.svc:8000/v1/jobs/counts?queue=emails
        valueLocation: queued
        authMode: basic
    - name: inWork
      type: metrics-api
      authenticationRef: { name: gomq }
      metadata:
        url: http://mq-gomq-clients.default.svc:8000/v1/jobs/counts?queue=emails
        valueLocation: inWork
        authMode: basic
    - name: retrying
      type: metrics-api
      authenticationRef: { name: gomq }
      metadata:
        url: http://mq-gomq-clients.default.svc:8000/v1/jobs/counts?queue=emails
        valueLocation: retrying
        authMode: basic
