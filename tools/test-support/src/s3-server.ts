import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freePort } from './free-port.js'
import { pathOf } from './programs.js'

const [ACCESS_KEY, SECRET_KEY] = ['gomq-test', 'a-secret-of-the-tests']
const READY_WITHIN_MS = 120_000

/**
 * Variables that send AWS's library to a port on the loopback address. With them it reads no profile of the developer,
 * and does not ask the metadata service.
 */
export function s3Environment(port: number): Record<string, string> {
  return {
    AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${port}`,
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'false',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: ACCESS_KEY,
    AWS_SECRET_ACCESS_KEY: SECRET_KEY,
    AWS_SESSION_TOKEN: '',
    AWS_PROFILE: '',
    AWS_REGION: 'us-east-1',
    AWS_CONFIG_FILE: '/nonexistent',
    AWS_SHARED_CREDENTIALS_FILE: '/nonexistent',
  }
}

/** MinIO or SeaweedFS on the loopback address, with the bucket `shop`. Ports and data survive {@link kill}. */
export class S3Server {
  /** Variables for its clients. */
  readonly env: Readonly<Record<string, string>>
  readonly #program: 'minio' | 'weed'
  readonly #ports: readonly number[]
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-s3-'))
  #child: ChildProcess | undefined

  private constructor(program: 'minio' | 'weed', ports: readonly number[]) {
    this.#program = program
    this.#ports = ports
    this.env = s3Environment(ports[0]!)
  }

  static async start(program: 'minio' | 'weed'): Promise<S3Server> {
    const ports: number[] = []
    while (ports.length < 8) ports.push(await freePort())
    const server = new S3Server(program, ports)
    await server.restart().catch(async (error) => {
      await server[Symbol.asyncDispose]()
      throw error
    })
    return server
  }

  /** Starts the process again, and waits until it serves the bucket. */
  async restart(): Promise<void> {
    await this.kill()
    const { args, env, isReady } = this.#program === 'minio' ? this.#minio() : this.#weed()
    const child = spawn(pathOf(this.#program)!, args, { env: { HOME: this.#directory, ...env }, cwd: this.#directory })
    this.#child = child
    let said = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said = (said + text).slice(-4000)))
    for (const endMs = Date.now() + READY_WITHIN_MS; !(await isReady().catch(() => false)); await delay(50))
      if (child.exitCode !== null || Date.now() > endMs) throw new Error(`${this.#program} did not start:\n${said}`)
  }

  /** Sends SIGKILL, and waits until the process has ended. */
  async kill(): Promise<void> {
    const child = this.#child
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
    child.kill('SIGKILL')
    await once(child, 'exit')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #minio() {
    mkdirSync(join(this.#directory, 'data/shop'), { recursive: true })
    const address = `127.0.0.1:${this.#ports[0]}`
    return {
      args: ['server', 'data', '--quiet', '--address', address],
      env: {
        MINIO_ROOT_USER: ACCESS_KEY,
        MINIO_ROOT_PASSWORD: SECRET_KEY,
        MINIO_SITE_REGION: 'us-east-1',
        MINIO_UPDATE: 'off',
        MINIO_BROWSER: 'off',
      },
      isReady: async () => (await fetch(`http://${address}/minio/health/cluster`)).ok,
    }
  }

  #weed() {
    const credentials = [{ accessKey: ACCESS_KEY, secretKey: SECRET_KEY }]
    const identities = [{ name: 'test', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }]
    writeFileSync(join(this.#directory, 's3.json'), JSON.stringify({ identities }))
    const ports = ['s3', 'filer', 'master', 'volume'].flatMap((part, i) => [
      `-${part}.port=${this.#ports[i]}`,
      `-${part}.port.grpc=${this.#ports[i + 4]}`,
    ])
    const [s3, filer, master] = this.#ports.map((port) => `http://127.0.0.1:${port}`)
    return {
      args: [
        ...['server', '-dir=.', '-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-s3', '-s3.config=s3.json', ...ports],
        ...['-s3.port.iceberg=0', '-master.telemetry=false', '-master.peers=none', '-master.volumeSizeLimitMB=16'],
        // Each bucket takes seven volumes.
        '-volume.max=100',
        ...['-filer.localSocket=filer.sock', '-s3.localSocket=s3.sock'],
      ],
      env: {},
      // The filer creates the bucket as a folder. Uploads fail until the master has a volume to assign.
      isReady: async () =>
        (await fetch(`${s3}/status`)).ok &&
        (await fetch(`${master}/dir/assign`)).ok &&
        (await fetch(`${filer}/buckets/shop/`, { method: 'POST' })).ok,
    }
  }
}
