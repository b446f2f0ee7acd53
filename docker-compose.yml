# One broker with its data in a named volume:  docker compose up
# Three brokers over one etcd, on one machine, to try a cluster:  GOMQ_CLUSTER_SECRET=... docker compose --profile cluster up
# One broker that archives its log in an S3 server:  docker compose --profile archive up
# In production each broker, and each of three etcd, has a machine of its own: docs/operating/cluster.md
x-build: &build
  build:
    context: .
    dockerfile: apps/broker/Dockerfile
  # The name of the image has no version, so one that is there may be of an older release.
  pull_policy: build

x-broker: &broker
  image: gomq
  restart: unless-stopped
  # A first process that passes signals on, also to a broker that is still starting.
  init: true
  # Longer than the broker's own --shutdown-timeout-ms, so that it closes its log and hands leadership over in peace.
  stop_grace_period: 20s

# Starts with the profile, or where it is named.
x-member: &member
  <<: *broker
  profiles: [cluster]
  # Made by needs-GOMQ_CLUSTER_SECRET.
  pull_policy: never
  depends_on:
    etcd:
      condition: service_started
    needs-GOMQ_CLUSTER_SECRET:
      condition: service_completed_successfully

services:
  # Give the services of your workers `depends_on: [gomq]`, so that they stop before the broker.
  gomq:
    <<: [*broker, *build]
    # For: docker exec -it gomq gomqctl queues
    container_name: gomq
    # The profile that .env chooses.
    profiles: [single]
    environment:
      # Other containers reach HTTP under this name.
      GOMQ_HTTP_HOSTS: gomq
      # No login. Before you publish the ports beyond loopback, replace this with GOMQ_ADMIN_PASSWORD_FILE.
      GOMQ_INSECURE: "true"
    ports:
      # Loopback of the host only: clients need not authenticate.
      - 127.0.0.1:9000:9000
      - 127.0.0.1:8000:8000
      - 127.0.0.1:1883:1883
    volumes:
      - gomq-data:/data

  etcd:
    profiles: [cluster]
    image: quay.io/coreos/etcd:v3.5.36
    restart: unless-stopped
    command:
      - etcd
      - --name=etcd
      - --data-dir=/etcd-data
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
      # It keeps every old value otherwise, until it is full.
      - --auto-compaction-retention=1h
    volumes:
      - etcd-data:/etcd-data

  # Fails without the secret, before a broker starts. `up --detach` prints only the name of the service.
  # A required variable would stop the other profiles too, because Compose interpolates the whole file.
  needs-GOMQ_CLUSTER_SECRET:
    # It starts first, so it builds the image for the three brokers.
    <<: *build
    profiles: [cluster]
    image: gomq
    environment:
      GOMQ_CLUSTER_SECRET: ${GOMQ_CLUSTER_SECRET:-}
    entrypoint: [sh, -c, ': "$${GOMQ_CLUSTER_SECRET:?the cluster needs this variable; set it to a long random text}"']

  gomq1:
    <<: *member
    environment:
      GOMQ_ETCD: http://etcd:2379
      GOMQ_INSECURE: "true"
      GOMQ_CLUSTER: demo
      GOMQ_NODE_ID: b1
      GOMQ_REPLICATION: 0.0.0.0:9100
      GOMQ_CLUSTER_SECRET: ${GOMQ_CLUSTER_SECRET:-}
      # Programs on the host come in by the published port, and are sent from broker to broker by these.
      GOMQ_TCP: 0.0.0.0:9010
      GOMQ_ADVERTISE_TCP: 127.0.0.1:9000
      # Programs in other containers connect to gomq1:9000, gomq2:9000, gomq3:9000.
      GOMQ_TCP_INSIDE: 0.0.0.0:9000
      GOMQ_ADVERTISE_TCP_INSIDE: gomq1:9000
      # Where the other brokers find it.
      GOMQ_ADVERTISE_HTTP: gomq1:8000
      GOMQ_ADVERTISE_REPLICATION: gomq1:9100
    ports:
      # Loopback of the host only: clients need not authenticate.
      - 127.0.0.1:9000:9010
      - 127.0.0.1:8000:8000
      - 127.0.0.1:1883:1883
    volumes:
      - gomq-data-1:/data

  gomq2:
    <<: *member
    environment:
      GOMQ_ETCD: http://etcd:2379
      GOMQ_INSECURE: "true"
      GOMQ_CLUSTER: demo
      GOMQ_NODE_ID: b2
      GOMQ_REPLICATION: 0.0.0.0:9100
      GOMQ_CLUSTER_SECRET: ${GOMQ_CLUSTER_SECRET:-}
      # Programs on the host come in by the published port, and are sent from broker to broker by these.
      GOMQ_TCP: 0.0.0.0:9010
      GOMQ_ADVERTISE_TCP: 127.0.0.1:9001
      # Programs in other containers connect to gomq1:9000, gomq2:9000, gomq3:9000.
      GOMQ_TCP_INSIDE: 0.0.0.0:9000
      GOMQ_ADVERTISE_TCP_INSIDE: gomq2:9000
      # Where the other brokers find it.
      GOMQ_ADVERTISE_HTTP: gomq2:8000
      GOMQ_ADVERTISE_REPLICATION: gomq2:9100
    ports:
      # Loopback of the host only: clients need not authenticate.
      - 127.0.0.1:9001:9010
      - 127.0.0.1:8001:8000
      - 127.0.0.1:1884:1883
    volumes:
      - gomq-data-2:/data

  gomq3:
    <<: *member
    environment:
      GOMQ_ETCD: http://etcd:2379
      GOMQ_INSECURE: "true"
      GOMQ_CLUSTER: demo
      GOMQ_NODE_ID: b3
      GOMQ_REPLICATION: 0.0.0.0:9100
      GOMQ_CLUSTER_SECRET: ${GOMQ_CLUSTER_SECRET:-}
      # Programs on the host come in by the published port, and are sent from broker to broker by these.
      GOMQ_TCP: 0.0.0.0:9010
      GOMQ_ADVERTISE_TCP: 127.0.0.1:9002
      # Programs in other containers connect to gomq1:9000, gomq2:9000, gomq3:9000.
      GOMQ_TCP_INSIDE: 0.0.0.0:9000
      GOMQ_ADVERTISE_TCP_INSIDE: gomq3:9000
      # Where the other brokers find it.
      GOMQ_ADVERTISE_HTTP: gomq3:8000
      GOMQ_ADVERTISE_REPLICATION: gomq3:9100
    ports:
      # Loopback of the host only: clients need not authenticate.
      - 127.0.0.1:9002:9010
      - 127.0.0.1:8002:8000
      - 127.0.0.1:1885:1883
    volumes:
      - gomq-data-3:/data

  s3:
    profiles: [archive]
    image: chrislusf/seaweedfs:4.18
    restart: unless-stopped
    entrypoint: [sh, -c]
    # The loop creates the bucket as soon as the server runs.
    command:
      - |
        until echo s3.bucket.list | weed shell | grep -qw gomq; do
          echo 's3.bucket.create -name gomq' | weed shell; sleep 1
        done &
        exec weed server -s3 -dir=/data -ip=127.0.0.1 -ip.bind=0.0.0.0 -master.peers=none -volume.max=0 -master.volumeSizeLimitMB=256
    # To try it out only: the server is not published, and its volume is on the same machine.
    environment: &s3-credentials
      AWS_ACCESS_KEY_ID: gomq
      AWS_SECRET_ACCESS_KEY: only-for-trying
    volumes:
      - s3-data:/data

  gomq-archived:
    <<: [*broker, *build]
    profiles: [archive]
    depends_on:
      - s3
    environment:
      <<: *s3-credentials
      AWS_ENDPOINT_URL: http://s3:8333
      AWS_REGION: us-east-1
      GOMQ_ARCHIVE: s3://gomq/archive
      GOMQ_HTTP_HOSTS: gomq-archived
      GOMQ_INSECURE: "true"
    ports:
      # Loopback of the host only: clients need not authenticate.
      - 127.0.0.1:9000:9000
      - 127.0.0.1:8000:8000
      - 127.0.0.1:1883:1883
    volumes:
      - gomq-data-archived:/data

volumes:
  gomq-data:
  etcd-data:
  gomq-data-1:
  gomq-data-2:
  gomq-data-3:
  s3-data:
  gomq-data-archived:
