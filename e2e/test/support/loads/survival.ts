import { cpSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect } from 'vitest'
import { AckGaps } from '../audits/ack-gaps.js'
import { Deliveries, ONCE_IN_ORDER } from '../audits/deliveries.js'
import { NOTHING_WRONG } from '../audits/ledger.js'
import { compareLogs } from '../audits/member-logs.js'
import { isLong } from '../campaign.js'
import { readAll } from '../clients/read-all.js'
import { ClusterNetwork } from '../faults/cluster-network.js'
import { type ClusterOptions, ClusterProcesses } from '../processes/cluster-processes.js'
import { consumeDurably, produce } from './killed-load.js'

const PRODUCERS = 3
/**
 * Pauses that keep the load below what the machine can do, so that the test measures the faults and not the scheduler.
 */
const REST_MS = 60
/** Messages of a producer between two pauses. The short run needs batches in flight, not many messages in each. */
const BURST = isLong ? 64 : 8

/** What the faults of a test can use. */
export interface Surviving {
  readonly cluster: ClusterProcesses
  readonly network: ClusterNetwork
  readonly gaps: AckGaps
  /** Adds a note to the line that the run prints. */
  note(text: string): void
}

/** Options of a run of {@link survive}. */
export interface SurvivalOptions {
  readonly qos: 1 | 2
  /** Whether the connections between the processes go through proxies. */
  readonly hasNetwork?: boolean
  readonly seed?: number
  /** Options of the cluster. By default it has three brokers and one etcd. */
  readonly cluster?: Omit<ClusterOptions, 'network'>
}

/**
 * Puts load on a cluster while `faults` happen. Then checks the guarantees: every acknowledged message is stored once
 * and in order, a durable consumer received it once and in order, and all members have the same log. If a check fails,
 * the logs and histories are kept.
 */
export async function survive(
  name: string,
  { qos, hasNetwork = false, seed = 0, cluster: options = {} }: SurvivalOptions,
  faults: (surviving: Surviving) => Promise<void>,
): Promise<AckGaps> {
  await using network = new ClusterNetwork()
  await using cluster = await ClusterProcesses.start(hasNetwork ? { ...options, network } : options)
  const gaps = new AckGaps()
  const deliveries = new Deliveries()
  const stop = new AbortController()
  const notes: string[] = []
  const rejections = new Set<string>()
  const producers = Array.from({ length: PRODUCERS }, (_, i) =>
    produce(cluster.urls, `p${i}`, qos, gaps, stop.signal, {
      burst: BURST,
      restMs: REST_MS,
      onRejected: (error) => void rejections.add(String(error)),
    }),
  )
  const consumer = consumeDurably(cluster.urls, qos, deliveries)
  let stored: string[] = []
  try {
    // The client does not repeat a first connection that a fault breaks.
    await consumer.ready
    await gaps.nextAck()
    await faults({ cluster, network, gaps, note: (text) => void notes.push(text) })
    network.heal()
    await cluster.settled()
    await delay(500)
    stop.abort()
    await Promise.all(producers)
    stored = await readAll(cluster.urls, 'load/#')
    await consumer.finish(() => deliveries.count >= stored.length)
    const { highWatermark } = await cluster.settled()
    await Promise.all(cluster.brokers.map((broker) => broker.stop()))
    const logs = await compareLogs(
      cluster.brokers.map(({ dataDirectory }) => dataDirectory),
      highWatermark,
    )
    const audit = gaps.audit(stored)
    const delivered = deliveries.audit(stored)
    if (rejections.size > 0) notes.push(`rejected: ${[...rejections].join(' | ')}`)
    const { lost, duplicated, outOfOrder } = audit
    console.log(
      `${name}, QoS ${qos}, seed ${seed}: ${gaps.count('acked')} acked, ${gaps.count('unknown')} unknown, ${gaps.count('refused')} refused; ` +
        `lost ${lost}, doubled ${duplicated}, out of order ${outOfOrder}; consumer: ${delivered.missed} missed, ${delivered.doubled} doubled, ` +
        `${delivered.outOfOrder} out of order; ${logs.batches} batches on each member, ${logs.difference ?? 'the same'}; ${gaps.summary}` +
        (notes.length > 0 ? `; ${notes.join('; ')}` : ''),
    )
    expect(audit, `seed ${seed}`).toMatchObject(NOTHING_WRONG)
    expect(delivered, `at the durable consumer; seed ${seed}`).toEqual(ONCE_IN_ORDER)
    expect(logs.difference, `seed ${seed}`).toBeUndefined()
    expect(gaps.count('acked'), 'a run that hardly publishes proves nothing').toBeGreaterThan(100)
    return gaps
  } catch (error) {
    const directory = mkdtempSync(join(tmpdir(), 'gomq-failed-'))
    for (const [i, broker] of cluster.brokers.entries()) {
      writeFileSync(join(directory, `b${i + 1}.log`), broker.stderr)
      cpSync(broker.dataDirectory, join(directory, `b${i + 1}`), { recursive: true, errorOnExist: false, force: true })
    }
    writeFileSync(join(directory, 'stored.txt'), stored.join('\n'))
    writeFileSync(join(directory, 'delivered.txt'), deliveries.received.join('\n'))
    console.log(`${name}, QoS ${qos}, seed ${seed} FAILED; ${notes.join('; ')}; the history is kept in ${directory}`)
    throw error
  } finally {
    stop.abort()
  }
}
