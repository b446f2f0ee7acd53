import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { GomqClient } from '@gomq/client'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { publishAll } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const MIB: number = 1024 * 1024
/** Bytes of a message's value. */
const VALUE_BYTES = 1024
/** Number of segments that the log would have without a cleaner. All of them contain removable messages. */
const SEGMENTS = 32
/** Number of consecutive messages of the same kind. */
const RUN_MESSAGES = 64
/** Milliseconds between two cleanings. */
const TURN_MS = 500
/**
 * Seconds without a change of the log's files after which the cleaner counts as finished. It may read for a long time
 * before it writes.
 */
const REST_SEC = 20
/** An interval so long that no cleaning happens. */
const NEVER_MS = 86_400_000

/**
 * Messages are published in runs of one kind. Of 20 runs, one is kept for ever, 9 have keys and are compacted, and 10
 * are removed by a size limit. In the end 90% can be removed.
 */
const RUNS = 20
const KEYED_UP_TO = 10
/** Number of different keys, as a fraction of the number of messages. */
const KEYS_SHARE = 0.05
const POLICIES = [
  { filter: 'state/#', isCompacted: true },
  { filter: 'events/#', maxBytes: MIB },
]

/**
 * Measures how much the cleaner writes to keep the log small. Publishes `--log-bytes`, of which compaction and
 * retention can remove 90% from every segment. Runs once without a cleaner, and once with a cleaner that continues
 * until nothing is left to remove.
 */
export async function writeAmplification(context: StateContext): Promise<Row[]> {
  return [await run('no cleaner', NEVER_MS, context), await run('a cleaner beside', TURN_MS, context)]
}

async function run(what: string, turnMs: number, context: StateContext): Promise<Row> {
  using directory = temporaryDirectory(context)
  const log = join(directory.path, 'log')
  const segmentBytes = Math.ceil(context.logBytes / SEGMENTS)
  const args = ['--segment-bytes', `${segmentBytes}B`, '--snapshot-interval-bytes', `${segmentBytes}B`]
  await using broker = await BrokerRun.start(directory.path, { args: [...args, '--clean-interval-ms', `${turnMs}`] })
  for (const policy of POLICIES) await putPolicy(broker, policy)
  const messages = Math.ceil(context.logBytes / VALUE_BYTES)
  const startedMs = performance.now()
  await publish(broker.address, messages, (share) => context.onProgress(what, share))
  const publishedMs = performance.now()
  const restedMs = turnMs === NEVER_MS ? publishedMs : await rest(log)
  await broker.stop()
  const turns = broker.allLogged('the log was cleaned')
  const removed = sumOf(turns, 'removedBytes')
  const rewritten = sumOf(turns, 'rewrittenBytes')
  const disk = diskBytes(log)
  // `removedBytes` is a net figure: the rewritten bytes are already subtracted.
  const appended = disk + removed
  const seconds = (ms: number) => toTenths(ms / 1000)
  return {
    what,
    'messages/s': Math.round((1000 * messages) / (publishedMs - startedMs)),
    'publish s': seconds(publishedMs - startedMs),
    'rest s': seconds(restedMs - publishedMs),
    'appended MiB': inMiB(appended),
    'rewritten MiB': inMiB(rewritten),
    amplification: Math.round((100 * (appended + rewritten)) / appended) / 100,
    'removed MiB': inMiB(removed + rewritten),
    'disk MiB': inMiB(disk),
    'segment MiB': inMiB(segmentBytes),
    'turns that removed': turns.length,
  }
}

async function putPolicy(broker: BrokerRun, policy: (typeof POLICIES)[number]): Promise<void> {
  const body = JSON.stringify(policy)
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(`http://${broker.httpAddress}/v1/policies`, { method: 'PUT', headers, body })
  if (!response.ok) throw new Error(`the policy ${body} was refused: ${await response.text()}`)
}

/** Publishes runs of messages of the same kind. The order of the keys differs from segment to segment. */
async function publish(address: string, messages: number, onProgress: (share: number) => void): Promise<void> {
  const value = new Uint8Array(VALUE_BYTES).map((_, i) => (i * 31) & 0xff)
  const keys = Math.ceil(KEYS_SHARE * messages)
  let keyed = 0
  await publishAll(address, messages, onProgress, (mq: GomqClient, i: number) => {
    const kind = Math.floor(i / RUN_MESSAGES) % RUNS
    if (kind === 0) return mq.publish('kept/for-ever', value)
    if (kind >= KEYED_UP_TO) return mq.publish('events/measured', value)
    return mq.publish('state/devices', value, { key: `device-${(keyed++ * 7919) % keys}` })
  })
}

/** Waits until the log's files stop changing. Returns the `performance.now()` of the last change. */
async function rest(folder: string): Promise<number> {
  const seen = () => readdirSync(folder).sort().join()
  let known = seen()
  let changedMs = performance.now()
  while (performance.now() - changedMs < 1000 * REST_SEC) {
    await new Promise((resolve) => setTimeout(resolve, TURN_MS))
    const now = seen()
    if (now === known) continue
    known = now
    changedMs = performance.now()
  }
  return changedMs
}

function sumOf(lines: readonly Record<string, unknown>[], field: string): number {
  return lines.reduce((sum, line) => sum + Number(line[field]), 0)
}

function diskBytes(folder: string): number {
  return readdirSync(folder)
    .filter((name) => name.endsWith('.log'))
    .reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
}

function inMiB(bytes: number): number {
  return toTenths(bytes / MIB)
}
