import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '@gomq/test-support'
import { missingProgram } from '../servers/debian-package.js'
import { ServerGroup } from '../servers/server-group.js'
import { ServerProcess } from '../servers/server-process.js'
import { brokerArgs, connectGomq, prepareGomq } from './gomq.js'
import type { System } from './system.js'

const BROKERS = 3
const READY_MS_MAX = 120_000

/** The fields of `GET /v1/cluster?local=true` that are used here. */
interface ClusterAnswer {
  readonly role: string
  readonly brokers: readonly { readonly isInSync: boolean }[]
}

/** Three GoMQ brokers and an etcd on one machine. */
export const gomqCluster: System = {
  name: 'gomq-3',
  role: 'gomq',
  durability: 'fdatasync of 3 before ack',
  setup: 'as gomq, three brokers over one etcd; all four and the clients share the machine',
  missing: (mayInstall) => missingProgram('etcd', 'etcd-server', mayInstall),
  version: () => 'that of the run',
  start: (workDirectory) => startCluster(workDirectory, false),
  prepare: prepareGomq,
  connect: connectGomq,
}

/** The same, with clients that reach only a member. */
export const gomqDetour: System = {
  ...gomqCluster,
  name: 'gomq-detour',
  setup: 'as gomq-3; a member passes the clients on to the leader',
  start: (workDirectory) => startCluster(workDirectory, true),
}

async function startCluster(workDirectory: string, isHidden: boolean): Promise<ServerGroup> {
  const group = new ServerGroup()
  try {
    const etcd = await group.add(startEtcd(workDirectory))
    const httpPorts: number[] = []
    const brokers: Promise<ServerProcess>[] = []
    for (let i = 0; i < BROKERS; i++) {
      const ports = { tcp: await freePort(), http: await freePort(), replication: await freePort() }
      httpPorts.push(ports.http)
      brokers.push(group.add(startBroker(workDirectory, i, `http://${etcd.address}`, ports, isHidden)))
    }
    const addresses = (await Promise.all(brokers)).map(({ address }) => address)
    const leader = await allInSync(httpPorts)
    group.address = isHidden ? addresses[(leader + 1) % BROKERS]! : addresses.join(',')
    return Object.assign(group, { crash: async () => (await brokers[leader]!).crash() })
  } catch (error) {
    await group.stop()
    throw error
  }
}

function startEtcd(workDirectory: string): Promise<ServerProcess> {
  return ServerProcess.startOnPort(workDirectory, async (directory, port) => {
    const [url, peerUrl] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${await freePort()}`]
    const args = [
      ...['--name', 'only', '--data-dir', `${directory}/etcd`, '--log-level', 'error'],
      ...['--listen-client-urls', url, '--advertise-client-urls', url],
      ...['--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl],
      ...['--initial-cluster', `only=${peerUrl}`],
    ]
    return { command: 'etcd', args, env: { ETCD_UNSUPPORTED_ARCH: process.arch } }
  })
}

function startBroker(
  workDirectory: string,
  index: number,
  etcd: string,
  ports: { readonly tcp: number; readonly http: number; readonly replication: number },
  isHidden: boolean,
): Promise<ServerProcess> {
  return ServerProcess.start(workDirectory, (directory) => ({
    command: process.execPath,
    args: [
      ...[...brokerArgs(false), '--data-dir', directory, '--tcp', `127.0.0.1:${ports.tcp}`, '--mqtt', 'off'],
      ...['--http', `127.0.0.1:${ports.http}`, '--replication', `127.0.0.1:${ports.replication}`],
      ...['--etcd', etcd, '--cluster', 'bench', '--node-id', `b${index + 1}`, '--replicas', `${BROKERS}`],
      ...(isHidden ? ['--advertise-tcp', '127.0.0.1:1'] : []),
    ],
    env: { GOMQ_LOG_LEVEL: 'warn' },
    ready: / ready .*tcp=(\S+)/,
  }))
}

/** Waits until a broker leads and all are in sync. @returns the index of the leader */
async function allInSync(httpPorts: readonly number[]): Promise<number> {
  const endMs = performance.now() + READY_MS_MAX
  while (performance.now() < endMs) {
    for (const port of httpPorts) {
      const answer = await statusOf(port)
      if (answer?.role === 'leader' && answer.brokers.filter(({ isInSync }) => isInSync).length === BROKERS)
        return httpPorts.indexOf(port)
    }
    await sleep(50)
  }
  throw new Error(`not all brokers are in sync after ${READY_MS_MAX / 1000} s`)
}

async function statusOf(port: number): Promise<ClusterAnswer | undefined> {
  try {
    const url = `http://127.0.0.1:${port}/v1/cluster?local=true`
    const answer = await fetch(url, { signal: AbortSignal.timeout(1000) })
    return answer.ok ? ((await answer.json()) as ClusterAnswer) : undefined
  } catch {
    return undefined
  }
}
