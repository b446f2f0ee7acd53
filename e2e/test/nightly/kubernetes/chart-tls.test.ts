import { expect, test } from 'vitest'
import { type ChartRelease, NAME, TIMEOUT, useKubernetes } from '../../support/kubernetes/chart-release.js'
import { defineCustomKinds } from '../../support/kubernetes/custom-kinds.js'
import { issueCertificates } from '../../support/kubernetes/issue-certificates.js'

interface SecretKey {
  readonly name: string
  readonly key: string
}

/** An endpoint of a ServiceMonitor. */
interface Endpoint {
  readonly basicAuth: { readonly username: SecretKey; readonly password: SecretKey }
  readonly tlsConfig: { readonly serverName: string; readonly ca: { readonly secret: SecretKey } }
}

const GET = `require('node:https').get(JSON.parse(process.argv[1]), (answer) => answer.pipe(process.stdout))`
const ETCD = `${NAME}-etcd`

const newRelease = useKubernetes()

test('a cluster with TLS lets Prometheus in, and gets back an etcd member that has lost its volume', async () => {
  const release = await newRelease()
  const values =
    'replicas=3,tls.enabled=true,monitoring.serviceMonitor=true,external.enabled=true,external.domain=example'
  await defineCustomKinds(release.plane)
  await release.helm('install', 'mq', './ops/chart', `--set=${values}`)
  await issueCertificates(release.plane, release.namespace)
  for (const name of [ETCD, NAME]) await release.kubectl('rollout', 'status', `statefulset/${name}`, TIMEOUT)
  expect(await release.helm('test', 'mq', TIMEOUT)).toMatch(/Phase:\s+Succeeded/)

  for (const { link } of release.brokers) {
    expect(await getAsPrometheus(release, link.address, '/metrics')).toContain('gomq_build_info')
    // A member passes this request on to the leader.
    expect(await getAsPrometheus(release, link.address, '/v1/groups')).toContain('"items":[]')
  }

  const etcdctl = async (...args: string[]) => {
    const { code, stdout, stderr } = await release.pod(`${ETCD}-0`)!.container!.exec(['etcdctl', ...args])
    if (code !== 0) throw new Error(stderr)
    return stdout
  }
  expect(await etcdctl('get', '--prefix', '--keys-only', '/')).toContain(`/gomq/${release.namespace}.${NAME}/`)
  const stranger = { host: release.pod(`${ETCD}-0`)!.link.address, port: 2379, rejectUnauthorized: false }
  expect(await getFromPod(release, { ...stranger, path: '/version' })).toMatch(
    /alert (bad certificate|certificate required)/,
  )

  // The steps of the manual.
  const lost = `${ETCD}-2`
  await release.pod(lost)!.crash()
  await release.helm('upgrade', 'mq', './ops/chart', `--set=${values},etcd.initialClusterState=existing`, TIMEOUT)
  const member = (await etcdctl('member', 'list')).split('\n').find((line) => line.includes(lost))!
  await etcdctl('member', 'remove', member.split(',')[0]!)
  const url = `https://${lost}.${ETCD}.${release.namespace}.svc:2380`
  await expect.poll(() => etcdctl('member', 'add', lost, `--peer-urls=${url}`)).toContain('added')
  await release.recreate(`pvc/data-${lost}`, `pod/${lost}`)
  await expect.poll(() => etcdctl('member', 'list')).toContain(`, started, ${lost},`)
  expect(await release.helm('test', 'mq', TIMEOUT)).toMatch(/Phase:\s+Succeeded/)
})

/** The body of a broker's answer, with the login and the check of the certificate that the ServiceMonitor names. */
async function getAsPrometheus(release: ChartRelease, host: string, path: string): Promise<string> {
  const read = async (object: string) => JSON.parse(await release.kubectl('get', object, '--output=json'))
  const secret = async ({ name, key }: SecretKey) => atob((await read(`secret/${name}`)).data[key])
  const [{ basicAuth, tlsConfig }]: [Endpoint] = (await read(`servicemonitor/${NAME}`)).spec.endpoints
  const auth = `${await secret(basicAuth.username)}:${await secret(basicAuth.password)}`
  const ca = await secret(tlsConfig.ca.secret)
  return getFromPod(release, { host, port: 8000, path, auth, servername: tlsConfig.serverName, ca })
}

/** The body of the answer to a request of `https.get`, or its error. */
async function getFromPod(release: ChartRelease, options: object): Promise<string> {
  const { stdout, stderr } = await release.brokers[0]!.container!.exec(['node', '-e', GET, JSON.stringify(options)])
  return stdout + stderr
}
