import { setTimeout as sleep } from 'node:timers/promises'
import type { GomqClient, Worker } from '@gomq/client'
import { expect, onTestFinished } from 'vitest'
import { GomqctlProcess, gomqctlProcess } from '../clients/gomqctl.js'
import { readAll } from '../clients/read-all.js'
import type { ClusterProcesses } from '../processes/cluster-processes.js'
import { startPythonFile } from '../workers/worker-process.js'
import type { Release } from './release.js'

/** Options with which no call of a client gives up during an upgrade. */
export const PATIENT_CLIENT = {
  connectTimeoutMs: 120_000,
  publishTimeoutMs: 120_000,
  requestTimeoutMs: 120_000,
} as const

/** The programs of a release. Each has a queue of this name, whose jobs return their value. */
const PROGRAMS = ['client', 'gomqctl', 'python'] as const
type Program = (typeof PROGRAMS)[number]

/** A job may lose a worker at each failover, and stays until the audit. */
const SETTINGS = { maxAttempts: 100, maxInterruptions: 20, retry: { delaysMs: [0] }, keep: { done: { count: 1e6 } } }

/** The exit codes of gomqctl for no broker, and for "try again". */
const UNAVAILABLE = [69, 75]

/** Each call of gomqctl is a new process. Without a pause, these would take a whole core. */
const GOMQCTL_PAUSE_MS = 1_000

const PYTHON = `
import itertools, os, time
import gomq

queue = gomq.connect(os.environ['URLS'], timeout=120).queue('python')

def echo(job):
    return job.value

if __name__ == '__main__':
    if os.environ['ROLE'] == 'worker':
        queue.work(echo, concurrency=2)
    else:
        for n in itertools.count():
            print(queue.add(str(n)).id, n)
            time.sleep(0.1)
`

/** The client, gomqctl and Python package of a release, which add and run jobs and publish all the time. */
export class UpgradeLoad {
  readonly #cluster: ClusterProcesses
  readonly #mq: GomqClient
  /** The values of the acknowledged jobs, by their ids. */
  readonly #jobs: Record<Program, Map<string, string>> = { client: new Map(), gomqctl: new Map(), python: new Map() }
  /** The acknowledged messages, by their topics. */
  readonly #messages = { 'by-client': [] as string[], 'by-gomqctl': [] as string[] }
  readonly #loops: Promise<void>[]
  readonly #worker: Worker
  readonly #gomqctlWorker: GomqctlProcess
  readonly #pythonWorker: ReturnType<typeof startPythonFile>
  readonly #pythonProducer: ReturnType<typeof startPythonFile>
  #isOn = true
  /** Whether the test waits for the programs. */
  #isAwaited = false
  #failure: unknown

  static async start(release: Release, cluster: ClusterProcesses): Promise<UpgradeLoad> {
    const mq = await (await release.client()).connect(cluster.urls, PATIENT_CLIENT)
    onTestFinished(() => mq.close({ timeoutMs: 1 }).catch(() => {}))
    for (const name of PROGRAMS) await mq.queue(name).set(SETTINGS)
    return new UpgradeLoad(release, cluster, mq)
  }

  private constructor(release: Release, cluster: ClusterProcesses, mq: GomqClient) {
    this.#cluster = cluster
    this.#mq = mq
    const [brokers, options] = [
      { tcp: cluster.brokers.map(({ tcp }) => tcp).join() },
      { main: release.gomqctl, env: release.env },
    ]
    /** @returns the output, if the broker has acknowledged the command */
    const gomqctl = async (...args: string[]) => {
      if (!this.#isAwaited) await sleep(GOMQCTL_PAUSE_MS)
      const { code, stdout, stderr } = await gomqctlProcess(brokers, args, options)
      if (code !== 0) expect(UNAVAILABLE, stderr).toContain(code)
      return code === 0 ? stdout.trim() : undefined
    }
    const python = (ROLE: string) =>
      startPythonFile(PYTHON, {
        ...{ ROLE, PYTHONPATH: release.pythonPath },
        URLS: cluster.brokers.map(({ httpUrl }) => httpUrl).join(),
      })
    this.#worker = mq.queue('client').work(({ value }) => value, { concurrency: 4 })
    this.#gomqctlWorker = new GomqctlProcess(brokers, ['work', '--queue', 'gomqctl', '--', 'cat'], options)
    this.#pythonWorker = python('worker')
    this.#pythonProducer = python('producer')
    this.#loops = [
      this.#repeat(async (value) => {
        this.#jobs.client.set((await mq.queue('client').add(value)).id, value)
      }),
      this.#repeat(async (value) => {
        await mq.publish('by-client', value, { qos: 2 })
        this.#messages['by-client'].push(value)
      }),
      this.#repeat(async (value) => {
        const id = await gomqctl('jobs', 'add', '--queue', 'gomqctl', value)
        if (id !== undefined) this.#jobs.gomqctl.set(id, value)
      }),
      this.#repeat(async (value) => {
        const published = await gomqctl('pub', '--topic', 'by-gomqctl', '--qos', '2', value)
        if (published !== undefined) this.#messages['by-gomqctl'].push(value)
      }),
    ]
    onTestFinished(() => {
      this.#isOn = false
      this.#gomqctlWorker[Symbol.dispose]()
    })
  }

  /** Waits until each program has published again, and has added and run another job. */
  async goesOn(): Promise<void> {
    const before = this.#counts()
    const isStalled = (count: number, i: number) => count <= before[i]! + 1
    this.#isAwaited = true
    await expect.poll(() => this.#failure !== undefined || !this.#counts().some(isStalled)).toBe(true)
    this.#isAwaited = false
    if (this.#failure !== undefined) throw this.#failure
    for (const name of PROGRAMS) {
      const job = this.#mq.queue(name).job([...this.#jobs[name].keys()].at(-1)!)
      await expect.poll(() => job.status(), { message: name }).toMatchObject({ state: 'done' })
    }
  }

  /** Ends the workers, and the producers a little later. So they leave jobs behind. */
  async stop(): Promise<void> {
    this.#gomqctlWorker.signal('SIGTERM')
    this.#pythonWorker.kill('SIGTERM')
    await this.#worker.close()
    expect(await this.#gomqctlWorker.finished, 'it ran until SIGTERM').toMatchObject({ code: 143 })
    expect(await this.#pythonWorker.exitCode, this.#pythonWorker.stderr).toBe(0)
    this.#isAwaited = true
    for (const name of PROGRAMS)
      await expect.poll(async () => (await this.#mq.queue(name).counts()).queued).toBeGreaterThan(1)
    this.#isOn = false
    this.#pythonProducer.kill('SIGKILL')
    expect(await this.#pythonProducer.exitCode, this.#pythonProducer.stderr).toBe(null)
    await Promise.all(this.#loops)
    if (this.#failure !== undefined) throw this.#failure
    await this.#mq.close()
  }

  /** Runs the remaining jobs with this client. Then checks that everything acknowledged is there once. */
  async audit(mq: GomqClient): Promise<void> {
    this.#readPython()
    for (const name of PROGRAMS) {
      const queue = mq.queue(name)
      queue.work(({ value }) => value, { concurrency: 4 })
      await queue.whenEmpty()
      const stored: string[] = []
      for await (const { value } of queue.jobs()) stored.push(value as string)
      expect(stored, `jobs of ${name}`).toEqual([...new Set(stored)])
      const results = await Promise.all([...this.#jobs[name].keys()].map((id) => queue.job(id).result()))
      expect(results, name).toEqual([...this.#jobs[name].values()])
    }
    const { url } = await this.#cluster.leader()
    for (const [topic, values] of Object.entries(this.#messages)) {
      const acknowledged = new Set<unknown>(values)
      expect(
        (await readAll(url, topic)).filter((value) => acknowledged.has(value)),
        topic,
      ).toEqual(values)
    }
  }

  async #repeat(step: (value: string) => Promise<void>): Promise<void> {
    try {
      for (let n = 0; this.#isOn; n++) await step(String(n)).then(() => sleep(20))
    } catch (error) {
      this.#failure ??= error
    }
  }

  #counts(): number[] {
    this.#readPython()
    return [...PROGRAMS.map((name) => this.#jobs[name].size), ...Object.values(this.#messages).map((all) => all.length)]
  }

  #readPython(): void {
    for (const [, id, value] of this.#pythonProducer.stdout.matchAll(/^(\w+) (\d+)\n/gm))
      this.#jobs.python.set(id!, value!)
  }
}
