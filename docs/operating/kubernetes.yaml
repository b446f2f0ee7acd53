# Three brokers over an etcd that exists already. Read docs/operating/kubernetes.md before you apply it.
# Rendered from ops/chart with ops/manifest-values.yaml; a test compares them.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gomq
  labels:
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
spec:
  podSelector:
    matchLabels: { app: gomq }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: gomq }
    - ports: [{ port: 9000 }, { port: 8000 }, { port: 1883 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gomq
  labels:
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
spec:
  # More than half of the brokers must be there for a publish to be acknowledged.
  maxUnavailable: 1
  selector:
    matchLabels: { app: gomq }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: gomq
  labels:
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: gomq
  labels:
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
data:
  users.json: |
    {"users":[{"administer":["#"],"name":"admin","passwordFile":"admin-password","publish":["#"],"subscribe":["#"]}]}
  # Not in the pods' template, so that a change restarts no broker.
  replicas: "3"
  # The next upgrade compares it.
  layout: a cluster without TLS on an existing etcd
---
apiVersion: v1
kind: Service
metadata:
  name: gomq
  labels:
    app: gomq
    app.kubernetes.io/component: brokers
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
spec:
  # A name for each broker: clients are sent from broker to broker by these.
  clusterIP: None
  # The brokers find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: gomq }
  ports:
    - { name: gomq, port: 9000 }
    - { name: http, port: 8000 }
    - { name: mqtt, port: 1883 }
    - { name: replication, port: 9100 }
---
apiVersion: v1
kind: Service
metadata:
  name: gomq-clients
  labels:
    app: gomq
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
spec:
  # Leads to brokers that are ready, and to no other.
  selector: { app: gomq }
  ports:
    - { name: gomq, port: 9000 }
    - { name: http, port: 8000 }
    - { name: mqtt, port: 1883 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gomq
  labels:
    app: gomq
    app.kubernetes.io/name: gomq
    app.kubernetes.io/instance: "gomq"
spec:
  serviceName: gomq
  replicas: 3
  # A cluster forms when more than half of its brokers are there: none waits for another to be ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: gomq }
  template:
    metadata:
      labels:
        app: gomq
        app.kubernetes.io/name: gomq
        app.kubernetes.io/instance: "gomq"
      annotations:
        # The brokers read their users when they start.
        checksum/users: d2b7902e6b231243070a842a8c3e80cd8bf0780ab7bc80dd0ddc0fee7d692993
    spec:
      serviceAccountName: gomq
      # Kubernetes would add variables such as GOMQ_CLIENTS_PORT, which look like options.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: gomq }
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: gomq }
      # Longer than preStop and --shutdown-timeout-ms together.
      terminationGracePeriodSeconds: 330
      containers:
        - name: gomq
          image: "gomq:0.14.0"
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: GOMQ_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: GOMQ_INSECURE
              value: "false"
            - name: GOMQ_USERS_FILE
              value: /secrets/users.json
            - name: GOMQ_HTTP_HOSTS
              value: gomq-clients,gomq-clients.$(NAMESPACE),gomq-clients.$(NAMESPACE).svc,gomq-clients.$(NAMESPACE).svc.cluster.local,gomq,gomq.$(NAMESPACE),gomq.$(NAMESPACE).svc,gomq.$(NAMESPACE).svc.cluster.local,$(GOMQ_NODE_ID).gomq,$(GOMQ_NODE_ID).gomq.$(NAMESPACE),$(GOMQ_NODE_ID).gomq.$(NAMESPACE).svc,$(GOMQ_NODE_ID).gomq.$(NAMESPACE).svc.cluster.local
            - name: GOMQ_CLUSTER
              value: gomq
            - name: GOMQ_REPLICAS
              valueFrom:
                configMapKeyRef:
                  key: replicas
                  name: gomq
            - name: GOMQ_BOOTSTRAP_NODE
              value: gomq-0
            - name: GOMQ_PRE_STOP_TIMEOUT_MS
              value: "300000"
            - name: GOMQ_ETCD
              value: http://etcd:2379
            - name: GOMQ_REPLICATION
              value: 0.0.0.0:9100
            - name: GOMQ_CLUSTER_SECRET
              valueFrom:
                secretKeyRef:
                  key: cluster-secret
                  name: gomq
            - name: GOMQ_ADVERTISE_TCP
              value: $(GOMQ_NODE_ID).gomq.$(NAMESPACE).svc:9000
            - name: GOMQ_ADVERTISE_HTTP
              value: $(GOMQ_NODE_ID).gomq.$(NAMESPACE).svc:8000
            - name: GOMQ_ADVERTISE_REPLICATION
              value: $(GOMQ_NODE_ID).gomq.$(NAMESPACE).svc:9100
          ports:
            - { name: gomq, containerPort: 9000 }
            - { name: http, containerPort: 8000 }
            - { name: mqtt, containerPort: 1883 }
            - { name: replication, containerPort: 9100 }
          # A rollout stops a pod even while another is down. This waits until the other brokers are a majority in sync.
          lifecycle:
            preStop:
              exec: { command: [node, /broker/bin/gomq-pre-stop.js] }
          # A start reads the newest segments: minutes on a slow disk are no reason to begin again.
          startupProbe:
            httpGet: { path: /healthz, port: http, scheme: HTTP }
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: { path: /healthz, port: http, scheme: HTTP }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTP }
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 512Mi
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /secrets, readOnly: true }
            # The image keeps its --ready-file there, and the root is read-only.
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: secrets
          projected:
            sources:
              - configMap:
                  name: gomq
                  items: [{ key: users.json, path: users.json }]
              - secret:
                  name: "gomq"
                  items:
                    - { key: admin-password, path: admin-password }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
