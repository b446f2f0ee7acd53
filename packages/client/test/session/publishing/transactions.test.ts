import { GomqError, type Offset, type Packet, PacketType } from '@gomq/protocol'
import { systemRandom } from '@gomq/protocol/node'
import { expect, test, vi } from 'vitest'
import { OpenCalls } from '../../../src/session/open-calls.js'
import { Transactions } from '../../../src/session/publishing/transactions.js'
import { SubscriptionState } from '../../../src/session/subscribing/subscription-state.js'
import { Outcome } from '../../harness/messages.js'
import { recordsAt } from '../../harness/scripted-broker.js'
import { DEAF, DURABLE, drain } from '../../harness/session-pair.js'

/**
 * A durable subscription that has delivered the messages at offsets 0, 1 and 2, and transactions on the same
 * connection.
 */
function working() {
  const sent: Packet[] = []
  const port = { isEstablished: true, frameBytesMax: 1_000_000, requestTimeoutMs: 10_000 }
  const transactions = new Transactions({
    ...port,
    isReceiver: () => true,
    isJoining: () => false,
    nowMs: () => 0,
    openCall: () => ({ send() {}, close() {} }) as never,
    nextRequestId: () => 7,
    send: (packet) => void sent.push(packet),
    holdInOrder: (_, onDue) => onDue(() => {}),
  })
  const state = new SubscriptionState(1, DURABLE, DEAF)
  const dispatched = () => drain(state).map(([offset]) => offset)
  const deliver = (...values: string[]) => state.handleDeliver(recordsAt(0, ...values))
  deliver('m0', 'm1', 'm2')
  expect(dispatched()).toEqual([0, 1, 2])
  const outcomes: string[] = []
  const transact = (offset: number) => {
    const message = state.transacted(offset as Offset, state.records)!
    const waiter = {
      resolve: () => void outcomes.push('stored'),
      reject: (error: { code: string }) => void outcomes.push(error.code),
    }
    transactions.transact([], [message], waiter, 0)
  }
  const connectAgain = () => {
    transactions.handleClosed(0)
    state.subscribePacket(1)
  }
  return { sent, state, transactions, dispatched, deliver, transact, outcomes, connectAgain }
}

const transacted = { type: PacketType.TRANSACTED, requestId: 7, baseOffsets: [], epoch: 1, durability: 1 } as never

test('a transaction names a message of a durable subscription by its offset, and only the transaction acknowledges it', () => {
  const { sent, state, transactions, transact, outcomes } = working()
  transact(1)
  expect(sent).toMatchObject([{ type: PacketType.TRANSACT, acks: [{ subscriptionId: 1, messages: [1, 2] }] }])
  expect(state.ack(1 as Offset)).toBeUndefined()
  transactions.handleTransacted(transacted)
  transact(1)
  expect(outcomes).toEqual(['stored', 'MESSAGE_REASSIGNED'])
})

test('if a transaction is refused, the application still has its message', () => {
  const { transactions, transact, outcomes } = working()
  transact(1)
  transactions.handleRefused(7, { code: 'LIMIT_EXCEEDED' } as never)
  transact(1)
  transactions.handleTransacted(transacted)
  expect(outcomes).toEqual(['LIMIT_EXCEEDED', 'stored'])
})

test('a transaction whose result has waited for space is sent again as a new call, and is no longer in doubt', () => {
  const sent: Packet[] = []
  const calls = new OpenCalls(systemRandom)
  const transactions = new Transactions({
    ...{ isEstablished: true, frameBytesMax: 1_000_000, requestTimeoutMs: 10_000 },
    isReceiver: () => true,
    isJoining: () => false,
    nowMs: () => 0,
    openCall: () => calls.open(),
    nextRequestId: () => 7,
    send: (packet) => void sent.push(packet),
    holdInOrder: (_, onDue) => onDue(() => {}),
  })
  const waiter = { resolve: vi.fn(), reject: vi.fn() }
  transactions.transact([], [], waiter, 0)
  transactions.handleClosed(0)
  transactions.flush()
  transactions.handleRefused(7, new GomqError('DISK_FULL', 'again', { subcode: 'RESULT_WAITS' }))
  expect(sent.slice(1)).toMatchObject([
    { call: { number: 0 }, isRepeated: true },
    { call: { number: 1, floor: 1, heldMs: 0 }, isRepeated: null },
  ])
  transactions.handleTransacted(transacted)
  expect(waiter.resolve).toHaveBeenCalledOnce()
})

test('a refusal of the caller fails a new transaction, and not one that may be stored', () => {
  const sent: Packet[] = []
  const transactions = new Transactions({
    ...{ isEstablished: true, frameBytesMax: 1_000_000, requestTimeoutMs: 10_000 },
    isReceiver: () => true,
    isJoining: () => false,
    nowMs: () => 0,
    openCall: () => ({ send() {}, close() {} }) as never,
    nextRequestId: () => 7,
    send: (packet) => void sent.push(packet),
    holdInOrder: (_, onDue) => onDue(() => {}),
  })
  const outcomes: string[] = []
  const waiter = {
    resolve: () => void outcomes.push('stored'),
    reject: ({ code }: GomqError) => void outcomes.push(code),
  }
  const refusal = () => (sent.length === 0 ? undefined : new GomqError('INVALID_ARGUMENT', 'another cluster'))
  transactions.transact([], [], waiter, 0, { refusal })
  transactions.handleClosed(0)
  transactions.flush()
  transactions.handleTransacted(transacted)
  transactions.transact([], [], waiter, 0, { refusal })
  expect(outcomes).toEqual(['stored', 'INVALID_ARGUMENT'])
})

test('if it is unknown whether a transaction is stored, its message is delivered again if the broker sends it again', () => {
  const { state, dispatched, deliver, transact, outcomes, connectAgain } = working()
  transact(1)
  connectAgain()
  expect(outcomes).toEqual(['OUTCOME_UNKNOWN'])
  deliver('m0', 'm1', 'm2', 'm3')
  expect(dispatched()).toEqual([1, 3])
  expect(state.takeAcks(() => 8)).toEqual([])
  transact(1)
  expect(outcomes).toEqual(['OUTCOME_UNKNOWN'])
})

test('a transaction cannot acknowledge a message of an earlier connection until the message has arrived again', () => {
  const { sent, dispatched, deliver, transact, outcomes, connectAgain } = working()
  connectAgain()
  transact(1)
  expect(sent).toEqual([])
  expect(outcomes).toEqual(['MESSAGE_REASSIGNED'])
  deliver('m0', 'm1', 'm2')
  expect(dispatched()).toEqual([1])
  transact(1)
  transact(2)
  expect(sent).toHaveLength(2)
})

test('a transaction that was sent and has no answer within its time has an unknown outcome', () => {
  const { transactions } = working()
  const outcome = new Outcome<unknown>()
  transactions.transact([], [], outcome, 0, { timeoutMs: 100 })
  transactions.handleTick(100)
  expect(outcome.error?.code).toBe('OUTCOME_UNKNOWN')
})
