import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'

/** The network is not connected to the machine's, so these addresses lead nowhere else. */
const SUBNET = '10.244.0'

/**
 * Runs on the node's side of the network, until its input ends. A client of its Unix socket sends `host:port`, gets
 * one byte when that connection is open, and is then joined to it.
 */
const RELAY_PROGRAM = `
const net = require('node:net')
net.createServer((client) => client.on('error', () => {}).once('data', (line) => {
  const [host, port] = String(line).split(':')
  const target = net.connect(Number(port), host, () => client.write('+', () => client.pipe(target).pipe(client)))
  target.on('error', () => client.destroy())
  client.on('close', () => target.destroy())
})).listen(process.argv[1], () => console.log('up'))
process.stdin.resume().on('end', () => process.exit())
`

/** Why this process cannot make namespaces for pods; undefined if it can. */
export function namespacesMissing(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'only root on Linux can run pods'
  const script = 'ip link add name pods type bridge && ip link add name pod type veth && tc qdisc'
  const { status, stderr } = spawnSync('unshare', ['--net', '--mount', '--pid', '--fork', 'sh', '-c', script])
  return status === 0 ? undefined : `pods need util-linux, iproute2 and namespaces: ${String(stderr).trim()}`
}

/** A pod's network namespace. When it is closed, its address is silent. */
export interface PodLink {
  readonly address: string
  /** A process in the namespace, for `nsenter`. */
  readonly pid: number
  /** Limits what the pod receives. Infinity ends the limit. */
  throttle(bitsPerSecond: number): void
  close(): void
}

/** A bridge in a network namespace of its own, and a namespace with a new address for each pod. */
export class PodNetwork implements Disposable {
  readonly #relay: ChildProcess
  readonly #socketPath: string
  #lastHost = 1

  private constructor(relay: ChildProcess, socketPath: string) {
    this.#relay = relay
    this.#socketPath = socketPath
  }

  static async start(directory: string): Promise<PodNetwork> {
    const socketPath = join(directory, 'relay.sock')
    const relay = await startInNewNamespace([process.execPath, '-e', RELAY_PROGRAM, socketPath])
    // Without a fixed hardware address, a bridge changes it when pods come and go.
    const bridge = 'link add name pods address 02:00:00:00:00:01 type bridge'
    ip(relay.pid!, [bridge, `address add ${SUBNET}.1/24 dev pods`, 'link set pods up'])
    return new PodNetwork(relay, socketPath)
  }

  async addPod(): Promise<PodLink> {
    const host = ++this.#lastHost
    const [address, device] = [`${SUBNET}.${host}`, `pod${host}`]
    const holder = await startInNewNamespace(['sh', '-c', 'echo up; exec cat'])
    const [node, pid] = [this.#relay.pid!, holder.pid!]
    ip(node, [`link add name ${device} type veth peer name eth0 netns ${pid}`, `link set ${device} master pods up`])
    ip(pid, ['link set lo up', `address add ${address}/24 dev eth0`, 'link set eth0 up'])
    return {
      address,
      pid,
      throttle(bitsPerSecond) {
        const limit = Number.isFinite(bitsPerSecond) ? `tbf rate ${bitsPerSecond} burst 64k latency 100ms` : 'pfifo'
        runIn(node, 'tc', [`qdisc replace dev ${device} root ${limit}`])
      },
      close() {
        ip(node, [`link delete ${device}`])
        holder.stdin!.end()
      },
    }
  }

  /** Opens a TCP connection from the node to a pod. @throws if the pod refuses it, or `signal` is aborted first */
  async connect(address: string, port: number, signal: AbortSignal): Promise<Socket> {
    const socket = connect({ path: this.#socketPath, signal }).on('error', () => {})
    socket.write(`${address}:${port}`)
    await new Promise((resolve, reject) =>
      socket.once('data', resolve).once('close', () => reject(new Error(`no connection to ${address}:${port}`))),
    )
    return socket
  }

  [Symbol.dispose](): void {
    this.#relay.stdin!.end()
  }
}

/** Resolves when the program has printed something. */
async function startInNewNamespace(command: readonly string[]): Promise<ChildProcess> {
  const child = spawn('unshare', ['--net', ...command], { stdio: ['pipe', 'pipe', 'inherit'] })
  await once(child.stdout, 'data')
  return child
}

function ip(pid: number, lines: readonly string[]): void {
  runIn(pid, 'ip', lines)
}

function runIn(pid: number, program: 'ip' | 'tc', lines: readonly string[]): void {
  execFileSync('nsenter', [`--target=${pid}`, '--net', program, '-batch', '-'], { input: `${lines.join('\n')}\n` })
}
