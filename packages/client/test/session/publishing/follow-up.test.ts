import { BatchBuilder, GomqError, JOBS_FULL_TEXT, NO_PRODUCER, type TransactPacket, topicOf } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { OpenCalls } from '../../../src/session/open-calls.js'
import type { TransactionForm } from '../../../src/session/publishing/transaction-form.js'
import { Transactions } from '../../../src/session/publishing/transactions.js'

const OWN = '$queues/own'
const OTHER = '$queues/other'

function formOf(group: string, priority: number): TransactionForm {
  const builder = new BatchBuilder(`${group}/$${priority}`, 0, 0, 0)
  builder.append({ timestampDeltaMs: 0, key: null, value: new Uint8Array(), headers: null })
  const batches = [builder.finish({ baseTimestampMs: 0, ...NO_PRODUCER }, crc32)]
  return { batches, ids: undefined, jobs: [{ group, keepMs: 0, after: null, ids: ['id'], names: null }] }
}

/** The transactions of a handler of {@link OWN}. */
class Handler {
  nowMs = 0
  readonly sent: TransactPacket[] = []
  readonly promotedMs: number[] = []
  readonly #calls = new OpenCalls(new SeededRandom(1))
  readonly transactions = new Transactions({
    ...{ isEstablished: true, frameBytesMax: 1_000_000, requestTimeoutMs: 30_000 },
    isReceiver: () => true,
    isJoining: () => false,
    nowMs: () => this.nowMs,
    openCall: () => this.#calls.open(),
    nextRequestId: () => this.sent.length,
    send: (packet) => void this.sent.push(packet as TransactPacket),
    holdInOrder: (_, onDue) => onDue(() => {}),
  })

  add(
    group: string,
    { isOrdered = false, hasJobs = true } = {},
    orderNames: string[] | undefined = isOrdered ? undefined : [],
  ): void {
    const { batches, jobs } = formOf(group, 0)
    const handlePromoted = () => void this.promotedMs.push(this.nowMs)
    const followUp = { group: OWN, offsets: [7], promoted: () => formOf(group, 9), orderNames, handlePromoted }
    const options = { jobs: hasJobs ? jobs : undefined, followUp }
    this.transactions.transact(batches, [], { resolve() {}, reject() {} }, this.nowMs, options)
  }

  refuse(error = new GomqError('LIMIT_EXCEEDED', 'full', { subcode: 'JOBS_FULL' })): void {
    this.transactions.handleRefused(this.sent.length - 1, error)
  }

  addInVain(group: string): void {
    this.add(group)
    for (let i = 0; i < 1_000 && !this.transactions.isIdle; i++) {
      this.refuse()
      this.nowMs = this.transactions.nextDeadlineMs() ?? this.nowMs
      this.transactions.handleTick(this.nowMs)
    }
  }
}

test.each([
  { target: OWN, promotedMs: [0], nowMs: 2_000, sends: 42 },
  { target: OTHER, promotedMs: [2_000], nowMs: 15_000, sends: 302 },
])('follow-up jobs that never find capacity: %j', ({ target, sends, ...expected }) => {
  const handler = new Handler()
  handler.addInVain(target)
  expect(handler).toMatchObject(expected)
  expect(handler.sent).toHaveLength(sends)
})

test('for a while after a deadlock, refused jobs are promoted at once', () => {
  const handler = new Handler()
  for (const nowMs of [0, 20_000, 100_000]) {
    handler.nowMs = nowMs
    handler.addInVain(OTHER)
  }
  expect(handler.promotedMs).toEqual([2_000, 20_000, 102_000])
})

test('only a lack of capacity makes follow-up jobs wait', () => {
  const handler = new Handler()
  handler.add(OTHER)
  handler.refuse(new GomqError('LIMIT_EXCEEDED', JOBS_FULL_TEXT))
  expect(handler.transactions.isIdle).toBe(true)
})

test.each([
  { isOrdered: true, hasJobs: true, sends: 1 },
  { isOrdered: false, hasJobs: true, sends: 2 },
  { isOrdered: true, hasJobs: false, sends: 2 },
])('only ordered jobs hold back the next transaction: %j', ({ sends, ...first }) => {
  const handler = new Handler()
  handler.add(OWN, first)
  handler.add(OWN)
  expect(handler.sent).toHaveLength(sends)
})

test('jobs that may be stored already become urgent, but keep their priority', () => {
  const handler = new Handler()
  handler.add(OWN, { isOrdered: true })
  handler.transactions.handleClosed(0)
  handler.transactions.flush()
  handler.refuse()
  expect(handler.sent.map(({ isUrgent }) => isUrgent)).toEqual([false, false, true])
  expect(handler.sent[2]!.batches.map(topicOf)).toEqual([`${OWN}/$0`])
})

test('refused jobs pause before they are sent again, and later ones stay behind them', () => {
  const handler = new Handler()
  for (let i = 0; i < 2; i++) handler.add(OTHER, { isOrdered: true })
  handler.refuse()
  handler.transactions.handleTick(49)
  expect(handler.sent).toHaveLength(1)
  handler.transactions.handleTick(50)
  expect(handler.sent.map(({ call }) => call?.number)).toEqual([0, 0])
})

test.each([
  { names: [['a'], ['b'], []], sends: 3 },
  { names: [['a'], ['b', 'a'], ['c']], sends: 1 },
  { names: [['a'], undefined], sends: 1 },
  { names: [undefined, ['a']], sends: 1 },
])('follow-up jobs with different keys do not wait for each other: %j', ({ names, sends }) => {
  const handler = new Handler()
  for (const each of names) handler.add(OWN, { isOrdered: true }, each)
  handler.transactions.flush()
  expect(handler.sent).toHaveLength(sends)
})
