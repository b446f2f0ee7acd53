import { type ChildProcess, spawn } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePort } from '@gomq/test-support'
import { missing } from '@gomq/test-support/node'
import { beforeEach } from 'vitest'
import { until } from '../until.js'

/** Why no etcd can run here; undefined if one can. */
export const etcdMissing: string | undefined = missing('etcd')

/** Skips the tests of this file if there is no etcd. */
export function skipWithoutEtcd(): void {
  beforeEach((context) => context.skip(etcdMissing !== undefined, etcdMissing))
}

/** An etcd, or one member of it, in a process of its own, with its data in a temporary folder. */
export class EtcdProcess {
  readonly url: string
  readonly #peerUrl: string
  readonly #name: string
  /** `name=url` of all members, separated by commas. */
  #members: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-etcd-'))
  readonly #args: readonly string[]
  /** Further addresses for clients, in addition to {@link url}. */
  readonly #moreUrls: readonly string[]
  #process: ChildProcess | undefined

  private constructor(
    name: string,
    port: number,
    peerPort: number,
    args: readonly string[],
    moreUrls: readonly string[],
  ) {
    this.#moreUrls = moreUrls
    this.#name = name
    this.#args = args
    this.url = `http://127.0.0.1:${port}`
    this.#peerUrl = `http://127.0.0.1:${peerPort}`
    this.#members = `${name}=${this.#peerUrl}`
  }

  /**
   * @param args      more flags of etcd
   * @param moreUrls  further addresses for clients
   */
  static async start(args: readonly string[] = [], moreUrls: readonly string[] = []): Promise<EtcdProcess> {
    const [etcd] = await EtcdProcess.startMembers(1, args, moreUrls)
    return etcd!
  }

  /** Starts an etcd cluster of `count` members. */
  static async startMembers(
    count: number,
    args: readonly string[] = [],
    moreUrls: readonly string[] = [],
  ): Promise<EtcdProcess[]> {
    const etcds: EtcdProcess[] = []
    for (let i = 1; i <= count; i++)
      etcds.push(new EtcdProcess(`e${i}`, await freePort(), await freePort(), args, moreUrls))
    const members = etcds.map((etcd) => etcd.#members).join(',')
    for (const etcd of etcds) etcd.#members = members
    await Promise.all(etcds.map((etcd) => etcd.start()))
    return etcds
  }

  /** Starts the process at the same address, with its existing data. Resolves when it knows etcd's leader. */
  async start(): Promise<void> {
    this.#process = spawn(
      'etcd',
      [
        ...['--name', this.#name, '--data-dir', join(this.#directory, 'data'), '--log-level', 'error'],
        ...['--listen-client-urls', [this.url, ...this.#moreUrls].join(','), '--advertise-client-urls', this.url],
        ...['--listen-peer-urls', this.#peerUrl, '--initial-advertise-peer-urls', this.#peerUrl],
        ...['--initial-cluster', this.#members],
        ...this.#args,
      ],
      { stdio: 'ignore', env: { ...process.env, ETCD_UNSUPPORTED_ARCH: process.arch } },
    )
    await until('etcd is up', async () => (await fetch(`${this.url}/health`).catch(() => undefined))?.ok === true)
  }

  /** Turns authentication on, with the user root. */
  async requireUser(password: string): Promise<void> {
    for (const [path, body] of Object.entries({
      'user/add': { name: 'root', password },
      'role/add': { name: 'root' },
      'user/grant': { user: 'root', role: 'root' },
      enable: {},
    })) {
      const answer = await fetch(`${this.url}/v3/auth/${path}`, { method: 'POST', body: JSON.stringify(body) })
      if (!answer.ok) throw new Error(`etcd refuses ${path}: ${await answer.text()}`)
    }
  }

  /** Sends a signal. After SIGSTOP it waits until every thread has stopped, which can take a moment. */
  signal(signal: NodeJS.Signals): void {
    this.#process?.kill(signal)
    if (signal === 'SIGSTOP') while (!this.#standsStill());
  }

  #standsStill(): boolean {
    const threads = `/proc/${this.#process?.pid}/task`
    try {
      return readdirSync(threads).every((id) =>
        /^State:\s+[TtZX]/m.test(readFileSync(`${threads}/${id}/status`, 'utf8')),
      )
    } catch {
      // The process or one of its threads has just ended.
      return !existsSync(threads)
    }
  }

  /** Kills the process. */
  async kill(): Promise<void> {
    const ended = this.#process
    if (ended === undefined || ended.exitCode !== null || ended.signalCode !== null) return
    const exited = new Promise((resolve) => ended.once('exit', resolve))
    ended.kill('SIGKILL')
    await exited
  }

  /** Kills the process, and keeps a copy of its data for {@link restore}. Call {@link start} afterwards. */
  async backUp(): Promise<void> {
    await this.kill()
    cpSync(join(this.#directory, 'data'), join(this.#directory, 'copy'), { recursive: true })
  }

  /** Kills the process, and restores the data that {@link backUp} saved. */
  async restore(): Promise<void> {
    await this.wipe()
    cpSync(join(this.#directory, 'copy'), join(this.#directory, 'data'), { recursive: true })
  }

  /** Kills the process, and removes its data. */
  async wipe(): Promise<void> {
    await this.kill()
    rmSync(join(this.#directory, 'data'), { recursive: true, force: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill()
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
