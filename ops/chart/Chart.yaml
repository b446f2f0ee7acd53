apiVersion: v2
name: gomq
description: A job queue and message broker, as one broker or as a cluster.
type: application
# A release packages the chart with the broker's version in both fields.
version: 0.0.0
appVersion: latest
kubeVersion: ">=1.28.0-0"
