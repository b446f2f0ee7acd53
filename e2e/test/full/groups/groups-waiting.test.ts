import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { connect, type GomqClient, type GroupMessage } from '@gomq/client'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { ProbedBroker } from '../../support/processes/probed-broker.js'

/** Messages that wait for an hour. */
const WAITING = isLong ? 980_000 : 6_000
/** Messages that are due within one second. */
const DUE = isLong ? 10_000 : 500
const PER_CALL = 10_000
const HOUR_MS = 3_600_000

const GROUP = { group: 'bank', from: 'earliest', prefetch: { messages: 50_000, bytes: 64 * 1024 * 1024 } } as const

async function publish(mq: GomqClient, count: number): Promise<void> {
  for (let at = 0; at < count; at += PER_CALL)
    await mq.publishAll(
      'payments',
      Array.from({ length: Math.min(PER_CALL, count - at) }, (_, i) => `${at + i} `.padEnd(100, '.')),
    )
}

/** Takes `count` messages, and gives each back with the delay that `delayMsOf` returns. */
async function fail(mq: GomqClient, count: number, delayMsOf: (message: GroupMessage) => number): Promise<void> {
  await using bank = await mq.subscribe('payments', GROUP)
  let words: Promise<void>[] = []
  let failed = 0
  for await (const messages of bank.batches()) {
    for (const message of messages) words.push(message.nack({ delayMs: delayMsOf(message) }))
    failed += messages.length
    if (words.length < PER_CALL && failed < count) continue
    await Promise.all(words)
    words = []
    if (failed >= count) return
  }
}

function snapshotBytes(directory: string): number {
  const sizes = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.includes('snapshot'))
    .map((name) => statSync(join(directory, name)))
    .filter((stat) => stat.isFile())
    .map(({ size }) => size)
  return Math.max(0, ...sizes)
}

test('many messages can wait for a retry over a restart, and those that are due are delivered on time, once', async () => {
  await using broker = await ProbedBroker.start()
  const emptyBytes = await broker.usedBytes()
  {
    await using mq = await connect(broker.process.url)
    await publish(mq, WAITING)
    // Messages that fail together are due at the same time, as after the failure of another service.
    await fail(mq, WAITING, () => HOUR_MS)
  }
  const usedBytes = await broker.usedBytes()
  expect(await broker.process.stop()).toBe(0)
  const snapshot = snapshotBytes(broker.process.dataDirectory)
  const startedMs = performance.now()
  await broker.process.restart()
  const startMs = performance.now() - startedMs

  await using mq = await connect(broker.process.url)
  broker.watch()
  const joinedMs = performance.now()
  await (await mq.subscribe('payments', GROUP)).close()
  await publish(mq, DUE)
  const firstMs = Date.now() + 3000
  const dueMs = new Map<number, number>()
  await fail(mq, DUE, ({ offset }) => {
    const atMs = firstMs + (1000 * dueMs.size) / DUE
    dueMs.set(offset, atMs)
    return Math.max(0, Math.round(atMs - Date.now()))
  })
  const beginMs = performance.now() - joinedMs
  const beginHeldMs = broker.heldMs
  broker.watch()
  const lateMs: number[] = []
  await using bank = await mq.subscribe('payments', GROUP)
  for await (const message of bank) {
    expect(message.attempt).toBe(2)
    lateMs.push(Date.now() - dueMs.get(message.offset)!)
    dueMs.delete(message.offset)
    void message.ack()
    if (dueMs.size === 0) break
  }
  lateMs.sort((a, b) => a - b)
  // The client and the broker may round to different milliseconds.
  expect(lateMs[0]).toBeGreaterThanOrEqual(-2)
  await new Promise((resolve) => setTimeout(resolve, 300))
  const mib = (bytes: number) => `${(bytes / 1024 / 1024).toFixed(1)} MiB`
  console.log(
    `${WAITING} messages wait: ${mib(usedBytes - emptyBytes)} of memory, snapshot ${mib(snapshot)}, ready after ${startMs.toFixed(0)} ms; ` +
      `the group began within ${beginMs.toFixed(0)} ms, event loop held for ${beginHeldMs.toFixed(1)} ms at most; ` +
      `${DUE} due within a second: ${lateMs[DUE >> 1]!.toFixed(0)} ms late (median), ${lateMs.at(-1)!.toFixed(0)} ms at most, ` +
      `event loop held for ${broker.heldMs.toFixed(1)} ms at most`,
  )
})
