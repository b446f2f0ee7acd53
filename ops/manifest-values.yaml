# The values with which docs/operating/kubernetes.yaml is rendered from the chart, as the release "gomq".
replicas: 3
existingSecret: gomq
etcd:
  clusterName: gomq
  endpoints: ["http://etcd:2379"]
