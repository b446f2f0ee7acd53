import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { missing } from '@gomq/test-support/node'
import type { IStatefulSetSpec } from 'kubernetes-models/apps/v1'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { parse, parseAllDocuments } from 'yaml'
import { readPage } from '../../support/installing/doc-pages.js'
import { finish } from '../../support/installing/packed-project.js'
import { EVERY_OPTION, RELEASES } from '../../support/kubernetes/chart-values.js'
import { BROKER_MAIN, BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))
const MANIFEST = 'docs/operating/kubernetes.yaml'
const MANIFEST_HEAD = `# Three brokers over an etcd that exists already. Read docs/operating/kubernetes.md before you apply it.
# Rendered from ops/chart with ops/manifest-values.yaml; a test compares them.
`

interface Rendered {
  readonly kind: string
  readonly metadata: { readonly name: string }
  readonly data: Readonly<Record<string, string>>
  readonly spec: object
}

beforeEach(({ skip }) => skip(missing('helm') !== undefined, missing('helm')))

test.each(Object.entries(RELEASES))('helm lint --strict passes for %s', async (_, values) => {
  expect(await helm(['lint', '--strict', 'ops/chart', '--values=-'], values)).toContain('0 chart(s) failed')
})

test('the value environment reaches the brokers', async () => {
  const rendered = await helm(['template', 'ops/chart', '--values=-'], {
    environment: 'production',
    existingSecret: 's',
  })
  expect(rendered).toMatch(/name: GOMQ_ENVIRONMENT\s+value: production/)
})

test('the values of oidc reach the brokers, with the client secret from a Secret', async () => {
  const oidc = { issuer: 'https://login.example', clientId: '7', existingSecret: 'sso', roles: ['a=b', 'c=d'] }
  const rendered = await helm(['template', 'ops/chart', '--values=-'], { oidc, existingSecret: 's' })
  expect(
    Object.fromEntries([...rendered.matchAll(/GOMQ_OIDC_(\w+)\s+value: (.*)/g)].map((match) => match.slice(1))),
  ).toEqual({
    ISSUER: oidc.issuer,
    CLIENT_ID: '"7"',
    ROLES: 'a=b,c=d',
    SCOPES: 'openid email profile',
    NAME_CLAIM: 'email',
    GROUPS_CLAIM: 'groups',
  })
  expect(rendered).toMatch(/GOMQ_OIDC_CLIENT_SECRET\s+valueFrom:\s+secretKeyRef:\s+key: client-secret\s+name: sso/)
})

test('the keys of signed tokens are a file of their Secret, which Kubernetes updates in running pods', async () => {
  const podOf = async (values: object) =>
    (find(await render(values), 'StatefulSet', 'mq-gomq').spec as IStatefulSetSpec).template.spec!
  const { containers, volumes } = await podOf({ jwt: { existingSecret: '7' } })
  expect(containers[0]!.env).toContainEqual({ name: 'GOMQ_JWT_KEYS', value: '/secrets/jwt-keys.json' })
  // A mount with a subPath would keep the old file.
  expect(containers[0]!.volumeMounts).toContainEqual({ name: 'secrets', mountPath: '/secrets', readOnly: true })
  expect(volumes!.find(({ name }) => name === 'secrets')!.projected!.sources).toContainEqual({
    secret: { name: '7', items: [{ key: 'keys.json', path: 'jwt-keys.json' }] },
  })
  // `helm upgrade --reuse-values` from an older chart has no value `jwt`.
  for (const values of [{}, { jwt: null }]) expect(JSON.stringify(await podOf(values))).not.toMatch(/jwt/i)
})

test('groups with commas reach the brokers as a JSON list', async () => {
  const oidc = { issuer: 'https://login.example', clientId: '7', roles: ['cn=a,ou=b=monitor', 'c=d'] }
  expect(await helm(['template', 'ops/chart', '--values=-'], { oidc, existingSecret: 's' })).toContain(
    JSON.stringify(oidc.roles),
  )
})

test.each([
  [{ oidc: { issuer: 'https://login.example', clientId: 'gomq' } }, 'roles'],
  [{ jwt: { keys: [] } }, 'keys'],
  [{ replicas: 2 }, 'replicas'],
  [{ replica: 3 }, 'replica'],
  [{ resources: { limits: { memory: null } } }, 'memory'],
  [{ ingress: { enabled: true } }, 'host'],
  [{ external: { enabled: true } }, 'domain'],
  [{ restore: { enabled: true } }, 'url'],
  [{ monitoring: { alerts: true } }, 'serviceMonitor'],
  [{ fullnameOverride: 'x'.repeat(41) }, 'more than 40 characters'],
  [{ fullnameOverride: '1mq' }, 'cannot name a service'],
  [{ fullnameOverride: 'my.mq' }, 'cannot name a service'],
  [{ fullnameOverride: 'on' }, 'cannot name a service'],
  [{ preStopTimeoutSeconds: 86_401 }, 'preStopTimeoutSeconds'],
  [{ existingSecret: '' }, 'set existingSecret'],
  [{ podLabels: { app: 'mine' } }, 'remove it from podLabels'],
  [{ users: [{ name: 'shop' }] }, 'existingSecret'],
  [{ users: [{ name: 'admin', existingSecret: 'a' }] }, 'admin exists already'],
])('the chart refuses %j', async (values, named) => {
  await expect(render(values)).rejects.toThrow(named)
})

test.each([
  [{}, 'IfNotPresent'],
  [{ tag: 'latest' }, 'Always'],
  [{ tag: 'latest', pullPolicy: 'Never' }, 'Never'],
])('the image %j has the pull policy %s', async (image, imagePullPolicy) => {
  const { spec } = find(await render({ image }), 'StatefulSet', 'mq-gomq')
  expect(spec).toMatchObject({ template: { spec: { containers: [{ imagePullPolicy }] } } })
})

test('the manifest is rendered from the chart, and keeps its names', async () => {
  const rendered = await helm(['template', 'gomq', 'ops/chart', '--values=ops/manifest-values.yaml', '--no-hooks'])
  const manifest = MANIFEST_HEAD + rendered.replace(/^# Source: .*\n|^\n/gm, '')
  if (process.env['GOMQ_UPDATE_DOCS'] === '1') writeFileSync(join(ROOT, MANIFEST), manifest)
  expect(readPage(MANIFEST), 'run this test with GOMQ_UPDATE_DOCS=1').toBe(manifest)
  const objects = objectsOf(manifest)
  expect(objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`)).toEqual(
    expect.arrayContaining(['Service/gomq', 'Service/gomq-clients', 'PodDisruptionBudget/gomq']),
  )
  // Kubernetes refuses a change of the other fields.
  const { replicas, template, ...fixed } = find(objects, 'StatefulSet', 'gomq').spec as IStatefulSetSpec
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '50Gi' } } }
  expect(fixed).toEqual({
    ...{ serviceName: 'gomq', podManagementPolicy: 'Parallel', selector: { matchLabels: { app: 'gomq' } } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  })
})

test.each(Object.entries(RELEASES))('the variables are options, and turn --insecure off: %s', async (_, values) => {
  const env = await brokerEnv(values)
  const help = await finish(process.execPath, [BROKER_MAIN, '--help'], '.')
  for (const name of [...env.keys()].filter((name) => name.startsWith('GOMQ_')))
    expect(help.stdout).toContain(`--${name.slice(5).toLowerCase().replaceAll('_', '-')} `)
  expect(env.get('GOMQ_INSECURE')).toBe('false')
})

test.each([
  ['512Mi', 256],
  ['1.5Gi', 768],
  ['16Gi', 8192],
  ['2G', 953],
])('a memory limit of %s gives a restore a heap of %i MiB, and a broker no flag', async (memory, heapMib) => {
  const resources = { limits: { memory } }
  expect((await brokerEnv({ resources })).has('NODE_OPTIONS')).toBe(false)
  expect(JSON.stringify(await render({ ...RELEASES['a restore'], resources }))).toContain(
    `"--max-old-space-size=${heapMib}"`,
  )
})

test('releases of one name in different namespaces are different clusters in a shared etcd', async () => {
  const namespaces = ['shop', 'staging', `${'n'.repeat(62)}a`, `${'n'.repeat(62)}b`]
  const names = new Set<string>()
  for (const namespace of namespaces) {
    const manifest = await helm([
      'template',
      'mq',
      'ops/chart',
      `--namespace=${namespace}`,
      '--set=replicas=3,existingSecret=mq',
    ])
    names.add(/name: GOMQ_CLUSTER\s+value: ([\w.-]{1,64})\n/.exec(manifest)![1]!)
  }
  expect(names.size).toBe(namespaces.length)
  expect(readPage(MANIFEST)).toMatch(/name: GOMQ_CLUSTER\s+value: gomq\n/)
})

test("a variable in `env` replaces the chart's own, and the others are added", async () => {
  const env = [
    { name: 'GOMQ_INSECURE', value: 'true' },
    { name: 'GOMQ_SEGMENT_BYTES', value: '100000000' },
  ]
  const { template } = find(await render({ env }), 'StatefulSet', 'mq-gomq').spec as IStatefulSetSpec
  const given = template.spec!.containers[0]!.env!.filter(({ name }) => env.some((each) => each.name === name))
  expect(given).toEqual(env)
})

test("only brokers and its own members may reach the chart's etcd", async () => {
  const from = (app: string) => [{ podSelector: { matchLabels: { app } } }]
  expect(find(await render({ replicas: 3 }), 'NetworkPolicy', 'mq-gomq-etcd').spec).toEqual({
    podSelector: { matchLabels: { app: 'mq-gomq-etcd' } },
    policyTypes: ['Ingress'],
    ingress: [{ from: from('mq-gomq-etcd') }, { ports: [{ port: 2379 }], from: from('mq-gomq') }],
  })
})

test('a broker answers HTTP under the names of its services, its load balancer and its ingress', async () => {
  const env = await brokerEnv(EVERY_OPTION)
  await using broker = await BrokerProcess.start({ args: ['--http-hosts', env.get('GOMQ_HTTP_HOSTS')!] })
  const statusOf = (host: string) =>
    new Promise((resolve) =>
      get(`${broker.httpUrl}/version`, { headers: { host } }, (answer) => resolve(answer.resume().statusCode)),
    )
  const inside = ['mq-gomq-clients', 'mq-gomq-clients.shop', 'mq-gomq-clients.shop.svc.cluster.local']
  for (const host of [...inside, env.get('GOMQ_ADVERTISE_HTTP')!, 'mq-gomq.mq.example', 'console.example'])
    expect(await statusOf(host), host).toBe(200)
  expect(await statusOf('other.example')).not.toBe(200)
})

test("a client outside is sent to the leader's load balancer, and one inside to its pod", async () => {
  const env = await brokerEnv(EVERY_OPTION)
  expect(env.get('GOMQ_ADVERTISE_TCP_INSIDE')).toBe('mq-gomq-0.mq-gomq.shop.svc:9000')
  expect(env.get('GOMQ_ADVERTISE_TCP')).toBe('mq-gomq-0.mq.example:9000')
  expect(find(await render(EVERY_OPTION), 'Service', 'mq-gomq-0-external')).toMatchObject({
    metadata: { annotations: { 'external-dns.alpha.kubernetes.io/hostname': 'mq-gomq-0.mq.example' } },
    spec: { selector: { 'statefulset.kubernetes.io/pod-name': 'mq-gomq-0' }, ports: [{ port: 9000 }] },
  })
})

test('with a single address, all brokers advertise the only load balancer', async () => {
  const values = { replicas: 3, external: { enabled: true, domain: 'mq.example', singleAddress: true } }
  expect((await brokerEnv(values)).get('GOMQ_ADVERTISE_TCP')).toBe('mq-gomq.mq.example:9000')
  const names = (await render(values)).map(({ metadata }) => metadata.name)
  expect(names.filter((name) => name.endsWith('-external'))).toEqual(['mq-gomq-external'])
})

test.each(['every option', 'a restore'])('a second render is the same, and changes no Job or pod: %s', async (name) => {
  const first = await render(RELEASES[name]!)
  expect(await render(RELEASES[name]!)).toEqual(first)
  const changed = await render({ ...RELEASES[name], image: { tag: 'next' } })
  const fixed = [...first, ...changed].filter(({ kind }) => kind === 'Job' || kind === 'Pod')
  expect(new Set(fixed.map(({ metadata }) => metadata.name)).size).toBe(2)
})

test.each(['every option', 'a restore'])('pods get labels, contexts, volumes and an account: %s', async (name) => {
  const objects = await render({ ...RELEASES[name], serviceAccount: { create: false, name: 'ours' } })
  expect(objects.map(({ kind }) => kind)).not.toContain('ServiceAccount')
  const pods = objects.flatMap(({ spec }) => (spec as IStatefulSetSpec | undefined)?.template ?? [])
  expect(pods).toHaveLength(3)
  for (const { metadata, spec } of pods) {
    const { securityContext, volumeMounts } = spec!.containers[0]!
    expect(metadata!.labels).toMatchObject({ team: 'shop' })
    expect(spec!.securityContext).toMatchObject({ runAsUser: 2000, runAsNonRoot: true })
    expect(spec!.securityContext).not.toHaveProperty('fsGroup')
    expect(securityContext).toMatchObject({ readOnlyRootFilesystem: false, allowPrivilegeEscalation: false })
    if (/-(etcd|admin)$/.test(metadata!.labels!['app']!)) continue
    expect(spec!.serviceAccountName).toBe('ours')
    expect([spec!.volumes!.at(-1)!.name, volumeMounts!.at(-1)!.mountPath]).toEqual(['trust', '/trust'])
  }
})

test('a user of the values logs in with the password of its Secret, and has its permissions', async () => {
  const [objects, directory] = [await render(EVERY_OPTION), temporaryDirectory()]
  const { template } = find(objects, 'StatefulSet', 'mq-gomq').spec as IStatefulSetSpec
  for (const { secret } of template.spec!.volumes![0]!.projected!.sources!)
    for (const { key, path } of secret?.items ?? [])
      writeFileSync(join(directory, path), `${key}-of-secret-${secret!.name}`)
  writeFileSync(join(directory, 'users.json'), find(objects, 'ConfigMap', 'mq-gomq').data['users.json']!)
  await using broker = await BrokerProcess.start({ args: ['--users-file', join(directory, 'users.json')] })
  await using mq = await connect(broker.url, {
    username: 'shop',
    password: 'password-of-secret-6',
    connectTimeoutMs: 60_000,
  })
  await mq.publish('orders/eu', 1)
  await expect(mq.publish('other', 1)).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
})

test('the packaged chart has the dashboard of ops/, and its alerts for its own scrape job', async ({ skip }) => {
  skip(missing('promtool') !== undefined, missing('promtool'))
  const directory = mkdtempSync(join(tmpdir(), 'gomq-chart-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  await helm(['package', 'ops/chart', '--version=1.2.3', '--app-version=1.2.3', `--destination=${directory}`])
  const objects = await render(EVERY_OPTION, join(directory, 'gomq-1.2.3.tgz'))

  const { data } = find(objects, 'ConfigMap', 'mq-gomq-dashboard')
  expect(JSON.parse(data['gomq.json']!)).toEqual(JSON.parse(readPage('ops/dashboard.json')))
  expect(find(objects, 'ServiceMonitor', 'mq-gomq').spec).toMatchObject({
    endpoints: [{ relabelings: [{ targetLabel: 'job', replacement: 'shop/mq-gomq' }, { targetLabel: 'instance' }] }],
  })
  const rules = JSON.stringify(find(objects, 'PrometheusRule', 'mq-gomq').spec)
  expect(rules).not.toMatch(/\bgomq_\w+\b(?!{job=)/)
  expect(JSON.parse(rules.replaceAll('{job=\\"shop/mq-gomq\\"}', ''))).toEqual(parse(readPage('ops/alerts.yml')))
  writeFileSync(join(directory, 'rules.yml'), rules)
  expect(await finish('promtool', ['check', 'rules', 'rules.yml'], directory)).toMatchObject({ code: 0 })
})

/** @returns the standard output  @throws if Helm fails */
async function helm(args: readonly string[], values?: object): Promise<string> {
  const { code, stdout, stderr } = await finish('helm', args, ROOT, values && JSON.stringify(values))
  if (code !== 0) throw new Error(stdout + stderr)
  return stdout
}

/** The objects of the release `mq` in the namespace `shop`. */
async function render(values: object, chart = 'ops/chart'): Promise<Rendered[]> {
  return objectsOf(
    await helm(['template', 'mq', chart, '--namespace=shop', '--values=-'], { existingSecret: 'mq', ...values }),
  )
}

function objectsOf(manifest: string): Rendered[] {
  return parseAllDocuments(manifest).map((each) => each.toJS() as Rendered)
}

function find(objects: readonly Rendered[], kind: string, name: string): Rendered {
  return objects.find((each) => each.kind === kind && each.metadata.name === name)!
}

/** The variables of the first broker. Those from Secrets and ConfigMaps are empty. */
async function brokerEnv(values: object): Promise<Map<string, string>> {
  const { template } = find(await render(values), 'StatefulSet', 'mq-gomq').spec as IStatefulSetSpec
  const fields: Record<string, string> = { NAMESPACE: 'shop', GOMQ_NODE_ID: 'mq-gomq-0' }
  const expanded = new Map<string, string>()
  // Kubernetes expands only the variables that are defined further up.
  for (const { name, value = fields[name] ?? '' } of template.spec!.containers[0]!.env!)
    expanded.set(
      name,
      value.replace(/\$\((\w+)\)/g, (text, other: string) => expanded.get(other) ?? text),
    )
  return expanded
}
