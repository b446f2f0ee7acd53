/** Every option of the chart, with the chart's own etcd, Secret and authority. */
export const EVERY_OPTION: object = {
  replicas: 3,
  image: { repository: 'registry.example/gomq', tag: '1.2.3' },
  imagePullSecrets: [{ name: 'login' }],
  storage: { size: '10Gi', className: 'fast' },
  env: [{ name: 'GOMQ_LOG_LEVEL', value: 'debug' }],
  placement: {
    ...{ separateNodes: 'preferred', separateZones: 'required', nodeSelector: { disk: 'ssd' } },
    ...{ tolerations: [{ key: 'brokers', operator: 'Exists' }], priorityClassName: 'brokers' },
  },
  podAnnotations: { team: 'shop' },
  podLabels: { team: 'shop' },
  podSecurityContext: { runAsUser: 2000, fsGroup: null },
  securityContext: { readOnlyRootFilesystem: false },
  extraVolumes: [{ name: 'trust', configMap: { name: 'trust' } }],
  extraVolumeMounts: [{ name: 'trust', mountPath: '/trust' }],
  users: [{ name: 'shop', existingSecret: '6', publish: ['orders/#'] }],
  jwt: { existingSecret: '7' },
  serviceAccount: { annotations: { role: 'archiver' } },
  tls: { enabled: true },
  networkPolicy: { clients: [{ namespaceSelector: { matchLabels: { team: 'shop' } } }] },
  external: { enabled: true, domain: 'mq.example', annotations: { scheme: 'internal' }, sourceRanges: ['10.0.0.0/8'] },
  ingress: { enabled: true, host: 'console.example', className: 'web', annotations: { a: 'b' }, tlsSecret: 'console' },
  monitoring: { serviceMonitor: true, alerts: true, dashboard: true, labels: { release: 'prometheus' } },
  archive: { url: 's3://backups/mq', region: 'eu-west-1', endpoint: 'http://s3:8333', existingSecret: 's3' },
}

/** The values of typical releases, by what they install. */
export const RELEASES: Readonly<Record<string, object>> = {
  'one broker': {},
  'three brokers': { replicas: 3 },
  'every option': EVERY_OPTION,
  'every option for one broker': { ...EVERY_OPTION, replicas: 1 },
  'an existing etcd, Secret and issuer': {
    ...EVERY_OPTION,
    // These names look like numbers.
    existingSecret: '1',
    archive: { url: 's3://backups/mq', existingSecret: '2' },
    etcd: {
      endpoints: ['https://etcd-a:2379', 'https://etcd-b:2379'],
      login: { caSecret: '3', certificateSecret: '4', userSecret: '5' },
    },
    tls: { enabled: true, issuerRef: { kind: 'ClusterIssuer', name: 'company' } },
  },
  'a restore': { ...EVERY_OPTION, restore: { enabled: true, log: 'latest', to: '2026-03-01T12:00:00Z' } },
}
