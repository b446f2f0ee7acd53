apiVersion: v2
name: gomq
description: A job queue and message broker, as one broker or as a cluster.
type: application
# `npm run versions` writes the broker's version into both fields.
version: 0.14.0
appVersion: 0.14.0
kubeVersion: ">=1.28.0-0"
