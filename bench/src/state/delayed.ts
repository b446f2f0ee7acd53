import { execFile } from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { connect } from '@gomq/client'
import { percentile, toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { filledDirectory } from './data-directory.js'
import { fillDelayed, PATIENT, publishAll } from './fill.js'
import { IdleLoop } from './idle-loop.js'
import type { Row, StateContext } from './state-context.js'

/** Number of messages that are due within one second. */
const AT_ONCE = 10_000
/**
 * Size of the ordinary message between two delayed ones. It spreads the delayed messages over the log, as on a busy
 * broker.
 */
const BETWEEN_BYTES = 40 * 1024
/** Rate and duration of the delayed messages that become due while other clients publish and consume. */
const STEADY_PER_SEC = 5_000
const STEADY_SEC = 10
/** Number of messages published first, to estimate how long publishing all of them will take. */
const SAMPLE = 500
/**
 * `AHEAD_MS`: pause between the end of publishing and the first due time. `AFTER_MS`: extra time after the last one.
 */
const AHEAD_MS = 3_000
const AFTER_MS = 2_000
const FAR_MS = 86_400_000

/**
 * Measures how late delayed messages arrive while `--entries` others are waiting, and how long the broker's event loop
 * is blocked meanwhile. In the last row, another process publishes and consumes at half of the machine's maximum rate.
 */
export async function delayed(context: StateContext): Promise<Row[]> {
  using directory = await filledDirectory(context, ({ address }) =>
    fillDelayed(address, context.entries, (share) => context.onProgress('delayed', share)),
  )
  using idle = IdleLoop.start()
  await using broker = await BrokerRun.start(directory.path, { probe: true })
  const { readyMs, recovery } = broker
  const snapshot = { 'ready ms': Math.round(readyMs), 'snapshot ms': Math.round(recovery.snapshotMs) }
  const { heapBytes, externalBytes } = await broker.ask('memory')
  const sizes = {
    'snapshot MiB': snapshotMib(directory.path),
    'memory MiB': toTenths((heapBytes + externalBytes) / 2 ** 20),
  }
  const due = { broker, idle, count: AT_ONCE, overMs: 1_000 }
  // The first round warms up the JIT compiler.
  await release({ ...due })
  const together = await release({ ...due })
  const scattered = await release({ ...due, betweenBytes: BETWEEN_BYTES })
  const fullPerSec = await load(broker, 0, 4)
  const steady = { ...due, count: STEADY_PER_SEC * STEADY_SEC, overMs: 1_000 * STEADY_SEC }
  const halfPerSec = Math.round(fullPerSec / 2)
  const beside = await release({ ...steady, loadPerSec: halfPerSec })
  return [
    { due: `${AT_ONCE} within 1 s`, ...together, ...snapshot, ...sizes },
    { due: `${AT_ONCE} within 1 s, ${BETWEEN_BYTES / 1024} KiB apart`, ...scattered },
    { due: `${STEADY_PER_SEC}/s beside ${halfPerSec}/s`, ...beside },
  ]
}

interface Release {
  readonly broker: BrokerRun
  readonly idle: IdleLoop
  readonly count: number
  /** The due times are spread evenly over this time, in shuffled order. */
  readonly overMs: number
  /** Size of the ordinary message published after each delayed one; none by default. */
  readonly betweenBytes?: number
  /** Messages a second that another process publishes and consumes meanwhile. */
  readonly loadPerSec?: number
}

/** Publishes delayed messages, and measures when each of them arrives. */
async function release({ broker, idle, count, overMs, betweenBytes = 0, loadPerSec }: Release): Promise<Row> {
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  // The topic is new each time, because an interrupted run may have left messages in its topic.
  const topic = `due/${Date.now()}`
  const filler = new Uint8Array(betweenBytes)
  const perDelayed = betweenBytes > 0 ? 2 : 1
  const publish = (messages: number, dueMsOf: (i: number) => number) =>
    publishAll(
      broker.address,
      messages * perDelayed,
      () => undefined,
      (client, n) => {
        const i = Math.floor(n / perDelayed)
        return n % perDelayed > 0
          ? client.publish('filler', filler)
          : client.publish(topic, i, { deliverAt: dueMsOf(i) })
      },
    )
  const sampledMs = Date.now()
  await publish(SAMPLE, () => sampledMs + FAR_MS)
  const aheadMs = AHEAD_MS + (2 * count * (Date.now() - sampledMs)) / SAMPLE
  const firstMs = Math.ceil(Date.now() + aheadMs)
  const order = Array.from({ length: count }, (_, i) => ({
    i,
    dueMs: firstMs + Math.floor(((i * 7919) % count) * (overMs / count)),
  }))
  const come = await mq.subscribe(topic, { from: 'new' })
  await publish(count, (i) => order[i]!.dueMs)
  if (Date.now() > firstMs) throw new Error(`publishing took until ${Date.now() - firstMs} ms after the first due time`)
  const loading =
    loadPerSec === undefined ? undefined : load(broker, loadPerSec, (firstMs - Date.now() + overMs + AFTER_MS) / 1000)
  await new Promise((resolve) => setTimeout(resolve, firstMs - Date.now() - 500))
  await idle.watch()
  await broker.ask('watch')
  const lateMs: number[] = []
  const expected = [...order].sort((a, b) => a.dueMs - b.dueMs || a.i - b.i)
  let misplaced = 0
  for await (const { value } of come) {
    lateMs.push(Date.now() - order[value as number]!.dueMs)
    if (expected[lateMs.length - 1]!.i !== value) misplaced++
    if (lateMs.length === count) break
  }
  const pauses = await broker.ask('watched')
  const machine = await idle.watched()
  const loadedPerSec = await loading
  lateMs.sort((a, b) => a - b)
  return {
    'late p50 ms': percentile(lateMs, 0.5),
    'p99 ms': percentile(lateMs, 0.99),
    'max ms': lateMs.at(-1)!,
    'early ms': Math.max(0, -lateMs[0]!),
    misplaced,
    'loop p99 ms': toTenths(pauses.p99Ms),
    'loop max ms': toTenths(pauses.maxMs),
    'own max ms': toTenths(pauses.ownMaxMs),
    'idle max ms': toTenths(machine.maxMs),
    ...(loadedPerSec !== undefined && { 'load/s': Math.round(loadedPerSec) }),
  }
}

/** Publishes and consumes in a separate process, and returns the rate reached. `perSec` 0 means unlimited. */
async function load(broker: BrokerRun, perSec: number, seconds: number): Promise<number> {
  const gomqctl = fileURLToPath(new URL('../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))
  const address = ['--connect', broker.address, '--http', broker.httpAddress]
  const args = [gomqctl, 'bench', 'e2e', ...address, '--json', '--rate', `${perSec}`, '--duration', `${seconds}s`]
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: 2 ** 24 })
  return (JSON.parse(stdout) as { received: { messagesPerSec: number } }).received.messagesPerSec
}

function snapshotMib(directory: string): number {
  const names = readdirSync(directory, { recursive: true }).map(String)
  const sizes = names.filter((name) => /snapshot/.test(name)).map((name) => statSync(join(directory, name)).size)
  return toTenths(Math.max(0, ...sizes) / 2 ** 20)
}
