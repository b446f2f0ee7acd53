import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { freePort } from '@gomq/test-support'
import { missing } from '@gomq/test-support/node'
import { CertificateAuthority, pem } from '../clients/certificates.js'
import { type Finished, finish } from '../installing/packed-project.js'
import { EtcdProcess } from '../processes/etcd-process.js'
import { until } from '../until.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))
const TOKEN = 'a-token-of-the-tests'

/** Why no control plane can run here; undefined if one can. */
export const controlPlaneMissing: string | undefined = (
  ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm'] as const
)
  .map(missing)
  .find((reason) => reason !== undefined)

/**
 * Kubernetes' API server and controllers on the loopback address, with an etcd of their own. There is no scheduler and
 * no kubelet, so pods stay pending.
 */
export class ControlPlane implements AsyncDisposable {
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-kubernetes-'))
  readonly #kubeconfig = join(this.#directory, 'kubeconfig')
  readonly #authority = new CertificateAuthority()
  readonly #etcd: EtcdProcess
  readonly #port: number
  readonly #servers: ChildProcess[] = []
  /** The end of the servers' output. */
  #said = ''

  private constructor(etcd: EtcdProcess, port: number) {
    this.#etcd = etcd
    this.#port = port
  }

  /** Resolves when the namespace `default` accepts pods. */
  static async start(): Promise<ControlPlane> {
    const plane = new ControlPlane(await EtcdProcess.start(), await freePort())
    await plane.#start().catch(async (error) => {
      await plane[Symbol.asyncDispose]()
      throw error
    })
    return plane
  }

  /** Variables that send `kubectl` and `helm` here, and keep them from the files of the developer. */
  get env(): NodeJS.ProcessEnv {
    return { PATH: process.env['PATH'], HOME: this.#directory, KUBECONFIG: this.#kubeconfig }
  }

  /** Runs a program in the root of the repository with {@link env}, whatever its exit code. */
  run(program: string, args: readonly string[], input = ''): Promise<Finished> {
    return finish(program, args, ROOT, input, this.env)
  }

  /** @returns the standard output  @throws if `kubectl` fails */
  kubectl(args: readonly string[], input = ''): Promise<string> {
    return this.#succeed('kubectl', args, input)
  }

  /** @returns the standard output  @throws if `helm` fails */
  helm(args: readonly string[], input = ''): Promise<string> {
    return this.#succeed('helm', args, input)
  }

  /**
   * Calls the API as an administrator. The body of a PATCH is a merge patch.
   * @returns undefined if the object does not exist
   * @throws for any other refusal
   */
  call<Answer>(method: string, path: string, body?: object): Promise<Answer | undefined> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json'
    const content = body === undefined ? '' : JSON.stringify(body)
    const headers = {
      authorization: `Bearer ${TOKEN}`,
      'content-type': type,
      'content-length': Buffer.byteLength(content),
    }
    const options = { host: '127.0.0.1', port: this.#port, ca: pem(this.#authority.ca), method, path, headers }
    return new Promise((resolve, reject) => {
      request(options, (answer) => {
        const read = text(answer).then((said) => {
          if (answer.statusCode === 404) return undefined
          if (answer.statusCode! >= 300) throw new Error(`${method} ${path}: ${said}`)
          return (answer.headers['content-type'] === 'application/json' ? JSON.parse(said) : said) as Answer
        })
        resolve(read)
      })
        .on('error', reject)
        .end(content)
    })
  }

  /** Creates a namespace that refuses pods which break the `restricted` standard, and waits until it accepts pods. */
  async createNamespace(name: string): Promise<void> {
    const labels = Object.fromEntries(
      ['enforce', 'warn'].map((mode) => [`pod-security.kubernetes.io/${mode}`, 'restricted']),
    )
    await this.call('POST', '/api/v1/namespaces', { metadata: { name, labels } })
    await this.#untilExists(`/api/v1/namespaces/${name}/serviceaccounts/default`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const server of this.#servers.filter(isRunning)) {
      server.kill('SIGKILL')
      await once(server, 'exit')
    }
    await this.#etcd[Symbol.asyncDispose]()
    this.#authority[Symbol.dispose]()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #start(): Promise<void> {
    const { cert, key } = this.#authority.issue('api')
    const server = `https://127.0.0.1:${this.#port}`
    const tokens = join(this.#directory, 'tokens.csv')
    writeFileSync(tokens, `${TOKEN},admin,admin,system:masters\n`)
    const kubeconfig = {
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'test' },
      clusters: [{ name: 'test', cluster: { server, 'certificate-authority': this.#authority.ca } }],
      users: [{ name: 'admin', user: { token: TOKEN } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    }
    writeFileSync(this.#kubeconfig, JSON.stringify(kubeconfig), { mode: 0o600 })
    this.#spawn('kube-apiserver', [
      ...[`--etcd-servers=${this.#etcd.url}`, '--bind-address=127.0.0.1', `--secure-port=${this.#port}`],
      // The endpoints of the service `kubernetes` may not be loopback addresses.
      ...['--advertise-address=127.0.0.1', '--endpoint-reconciler-type=none'],
      ...[`--tls-cert-file=${cert}`, `--tls-private-key-file=${key}`, `--token-auth-file=${tokens}`],
      ...[`--service-account-key-file=${cert}`, `--service-account-signing-key-file=${key}`],
      ...[
        `--service-account-issuer=${server}`,
        '--service-cluster-ip-range=10.96.0.0/16',
        '--authorization-mode=AlwaysAllow',
      ],
    ])
    // The controllers end if the API server is not healthy within 10 s.
    await this.#untilExists('/readyz')
    this.#spawn('kube-controller-manager', [
      ...[`--kubeconfig=${this.#kubeconfig}`, '--secure-port=0', '--leader-elect=false'],
      ...[`--root-ca-file=${this.#authority.ca}`, `--flex-volume-plugin-dir=${this.#directory}/plugins`],
      // No kubelet sends heartbeats, so this controller would declare every node lost.
      '--controllers=*,-node-lifecycle-controller',
    ])
    await this.#untilExists('/api/v1/namespaces/default/serviceaccounts/default')
  }

  #spawn(program: string, args: readonly string[]): void {
    const server = spawn(program, args, { env: this.env, cwd: this.#directory, stdio: ['ignore', 'ignore', 'pipe'] })
    server.stderr.on('data', (said) => (this.#said = (this.#said + said).slice(-4000)))
    this.#servers.push(server)
  }

  #untilExists(path: string): Promise<void> {
    return until(`${path} exists`, async () => {
      if (!this.#servers.every(isRunning)) throw new Error(`a server of Kubernetes has ended:\n${this.#said}`)
      return (await this.call('GET', path).catch(() => undefined)) !== undefined
    })
  }

  async #succeed(program: string, args: readonly string[], input: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(program, args, input)
    if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}:\n${stdout}${stderr}`)
    return stdout
  }
}

function isRunning(server: ChildProcess): boolean {
  return server.exitCode === null && server.signalCode === null
}
