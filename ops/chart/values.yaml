# The manual is docs/operating/kubernetes.md.

# 1 is a single broker. 3, 5 or 7 is a cluster.
replicas: 1

image:
  repository: gomq
  # Empty: the chart's appVersion.
  tag: ""
  # Empty: Always for the tag "latest", else IfNotPresent.
  pullPolicy: ""
# Such as [{ name: registry-login }].
imagePullSecrets: []

# The name of the StatefulSet, and the beginning of all other names. Empty: RELEASE-gomq, or RELEASE if it contains "gomq".
fullnameOverride: ""
clusterDomain: cluster.local

# A Secret with the keys admin-password, cluster-secret (for a cluster) and prometheus-password (for the ServiceMonitor).
# Empty: the chart generates one, which upgrades and an uninstall keep. `helm template` and Argo CD need a name.
existingSecret: ""

# Users beside "admin", with the permissions of docs/operating/security.md. Each Secret has the key password.
# Such as [{ name: shop, existingSecret: shop-login, publish: ["orders/#"], subscribe: ["orders/#"] }].
users: []

# Signed tokens for MQTT clients: docs/guides/topics/tokens.md.
jwt:
  # A Secret with the key keys.json. The brokers take up a changed Secret without a restart. Empty: off.
  existingSecret: ""

# Single sign-on for the console: docs/operating/single-sign-on.md.
oidc:
  # Empty: off.
  issuer: ""
  clientId: ""
  # A Secret with the key client-secret. Empty: a public client.
  existingSecret: ""
  # Groups and their roles, such as [sre=monitor, developers=monitor]. Add other roles first.
  roles: []
  scopes: openid email profile
  nameClaim: email
  groupsClaim: groups

# Each broker's volume. Kubernetes refuses a change after the install.
storage:
  size: 50Gi
  # Empty: the default class.
  className: ""

# The heap gets half of the memory limit. The other half is for buffers.
resources:
  requests: { cpu: 500m, memory: 512Mi }
  limits: { memory: 2Gi }

# A name such as production. The console shows it, and gomqctl asks before a bulk removal.
environment: ""

# Further variables of the brokers, such as [{ name: GOMQ_LOG_LEVEL, value: debug }]: docs/reference/configuration.md.
# They replace the chart's variables of the same names.
env: []

# Where the pods of the brokers and of etcd run.
placement:
  # "required": each broker of a cluster needs a node of its own. "preferred" also runs on a single node.
  separateNodes: required
  # The same for an even spread over zones. "required" needs nodes that have a zone.
  separateZones: preferred
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

podAnnotations: {}
# For all pods.
podLabels: {}

# For all pods and their containers. A field replaces the chart's own, which meet the standard `restricted` with the
# user 1000. null removes one: { runAsUser: null, runAsGroup: null, fsGroup: null } lets the platform choose.
podSecurityContext: {}
securityContext: {}

# For the brokers and the restore Job.
extraVolumes: []
extraVolumeMounts: []

# How long a broker of a cluster that is told to stop may wait for etcd, and for the others to be in sync.
preStopTimeoutSeconds: 300

# The pods of the brokers and the restore Job use it. Annotate it to give them a role of your cloud.
serviceAccount:
  # false: the account exists already.
  create: true
  # Empty: the name of the StatefulSet.
  name: ""
  annotations: {}

# Only a cluster uses etcd.
etcd:
  # The URLs of an existing etcd. Empty: the chart runs an etcd of three.
  endpoints: []
  # The cluster's name in etcd. Clusters that share an etcd need different names. Empty: NAMESPACE.NAME.
  clusterName: ""
  # How the brokers log in to an existing etcd.
  login:
    # A Secret with the key ca.crt.
    caSecret: ""
    # A Secret with the keys tls.crt and tls.key.
    certificateSecret: ""
    # A Secret with the keys username and password.
    userSecret: ""
  # The other values are for the chart's own etcd.
  image: quay.io/coreos/etcd:v3.5.36
  # "existing" lets a member that has lost its volume join again.
  initialClusterState: new
  storage:
    size: 4Gi
    className: ""
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { memory: 512Mi }

# TLS for clients, between brokers, and for the chart's own etcd. It needs cert-manager.
tls:
  enabled: false
  # The issuer of the brokers' certificate, such as { kind: ClusterIssuer, name: company }. It must sign names of services,
  # and fill in ca.crt. Empty: the chart makes an authority.
  issuerRef: {}

networkPolicy:
  enabled: true
  # Peers of a NetworkPolicy that may use the ports for clients, Prometheus and the ingress included. Empty: all.
  clients: []

# Load balancers for clients outside Kubernetes.
external:
  enabled: false
  # Clients connect to NAME.DOMAIN.
  domain: ""
  # true: that is the only load balancer. false: a cluster also has NAME-0.DOMAIN, NAME-1.DOMAIN and so on, which native
  # clients before 0.6.0 need.
  singleAddress: false
  annotations: {}
  # Networks that may connect, such as [203.0.113.0/24]. Empty: all.
  sourceRanges: []

# The console and the HTTP API.
ingress:
  enabled: false
  host: ""
  className: ""
  annotations: {}
  # The Secret with the certificate for the host.
  tlsSecret: ""

monitoring:
  # For the Prometheus operator, with the user "prometheus".
  serviceMonitor: false
  # The alerts of ops/alerts.yml as a PrometheusRule. They need the ServiceMonitor.
  alerts: false
  # The labels by which your Prometheus selects both, such as { release: kube-prometheus-stack }.
  labels: {}
  # ops/dashboard.json as a ConfigMap for Grafana's sidecar.
  dashboard: false

archive:
  # s3://BUCKET/PREFIX. Empty: no archive.
  url: ""
  region: ""
  # The server of another store than Amazon's.
  endpoint: ""
  # A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: the role of the service account.
  existingSecret: ""

# Stops the brokers, and runs a Job that restores the archive into the first broker's empty volume.
restore:
  enabled: false
  # The id of the log, if the archive has several, or "latest".
  log: ""
  # The time to stop before, or an offset in quotation marks. Empty: everything.
  to: ""
