import { until } from '../until.js'
import { BrokerProcess, type BrokerProcessOptions } from './broker-process.js'

/**
 * Runs in the broker. Four times a second it prints the longest time that the event loop was blocked, excluding time
 * spent waiting for a core. After SIGUSR2 it collects garbage and prints how much memory is in use.
 */
const PROBE = `
import { readFileSync } from 'node:fs'
const waitedMs = () => Number(readFileSync('/proc/thread-self/schedstat', 'utf8').split(' ')[1]) / 1e6
let [lastMs, lastWaitedMs, heldMs] = [performance.now(), waitedMs(), 0]
setInterval(() => {
  const [nowMs, nowWaitedMs] = [performance.now(), waitedMs()]
  heldMs = Math.max(heldMs, nowMs - lastMs - 1 - (nowWaitedMs - lastWaitedMs))
  ;[lastMs, lastWaitedMs] = [nowMs, nowWaitedMs]
}, 1).unref()
setInterval(() => {
  console.log('probe held', heldMs)
  heldMs = 0
}, 250).unref()
process.on('SIGUSR2', () => {
  for (let i = 0; i < 3; i++) gc()
  const { heapUsed, external } = process.memoryUsage()
  console.log('probe bytes', heapUsed + external)
  ;[lastMs, lastWaitedMs] = [performance.now(), waitedMs()]
})
`

/** A broker that reports on its event loop and its memory. */
export class ProbedBroker {
  readonly process: BrokerProcess
  #watchedFrom = 0

  private constructor(process: BrokerProcess) {
    this.process = process
  }

  static async start(options: Pick<BrokerProcessOptions, 'args' | 'nodeArgs'> = {}): Promise<ProbedBroker> {
    const probe = `data:text/javascript,${encodeURIComponent(PROBE)}`
    const nodeArgs = ['--expose-gc', '--import', probe, ...(options.nodeArgs ?? [])]
    return new ProbedBroker(await BrokerProcess.start({ ...options, nodeArgs }))
  }

  /** Requests a full garbage collection. Returns the bytes that are still in use. */
  async usedBytes(): Promise<number> {
    const { printed, pid } = this.process
    const from = printed.length
    process.kill(pid, 'SIGUSR2')
    await until('the broker has collected', async () => this.#numbers('bytes', from).length > 0)
    return this.#numbers('bytes', from)[0]!
  }

  /** Starts a new measurement of {@link heldMs}. */
  watch(): void {
    this.#watchedFrom = this.process.printed.length
  }

  /** The longest time that the event loop was blocked since {@link watch}. The last 250 ms may be missing. */
  get heldMs(): number {
    return Math.max(0, ...this.#numbers('held', this.#watchedFrom))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.process[Symbol.asyncDispose]()
  }

  #numbers(kind: string, from: number): number[] {
    const head = `probe ${kind} `
    const lines = this.process.printed.slice(from).filter((line) => line.startsWith(head))
    return lines.map((line) => Number(line.slice(head.length)))
  }
}
