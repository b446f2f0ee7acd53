import {
  ACK_RANGES_MAX,
  GomqError,
  isJobsFull,
  laneOf,
  type Nouns,
  nounsOf,
  type Packet,
  PacketType,
  type TransactedPacket,
  type TransactionAck,
  topicOf,
} from '@gomq/protocol'
import { reassigned } from '../groups/message-losses.js'
import type { OpenCall } from '../open-calls.js'
import { asRepeatable, repeatAdvice } from '../repeatable.js'
import type { Waiter } from '../waiter.js'
import { CallsAhead } from './calls-ahead.js'
import { CapacityWait, type FollowUp } from './follow-up.js'
import type { TransactedMessage } from './transacted-message.js'
import { isDeduplicated, refusalOfSize, type TransactionForm } from './transaction-form.js'

const NOT_HERE = 'its time limit passed, or it was already settled'
const otherClientText = ({ message }: Nouns) =>
  `the transaction acknowledges a ${message} that came to another client; commit it with the client that received the ${message}`
const noConnectionText = ({ message }: Nouns) =>
  `there is no connection to the broker, so nothing was stored; the ${message}s that the transaction acknowledges come again`
const unknownText = ({ message }: Nouns) =>
  `the connection was lost before the broker said whether the transaction is stored; if it is not, the ${message}s that it acknowledges come again`

/** What transactions need from their session. */
export interface TransactionsPort {
  readonly isEstablished: boolean
  /** Milliseconds that a transaction without acknowledgements may wait for a connection. */
  readonly requestTimeoutMs: number
  /** Largest frame that the broker accepts on this connection, in bytes. */
  readonly frameBytesMax: number
  /** The same for a transaction with only jobs of queues; undefined: the broker makes no difference. */
  readonly bulkBytesMax?: number | undefined
  /** Whether this membership or subscription belongs to the session. */
  isReceiver(receiver: object): boolean
  /** True for a membership that has not joined its group on this connection yet. */
  isJoining(receiver: object): boolean
  nowMs(): number
  nextRequestId(): number
  openCall(): OpenCall
  send(packet: Packet): void
  /** See {@link Producer.holdInOrder}. */
  holdInOrder(topics: ReadonlySet<string>, onDue: (release: () => void) => void): void
}

/** The broker's answer, with the ids of the batches in the form in which they were sent. */
export type Transacted = TransactedPacket & Partial<Pick<TransactionForm, 'ids'>>

/** Options of {@link Transactions.transact}. */
export interface TransactOptions extends Partial<Omit<TransactionForm, 'batches'>> {
  /** Only without acknowledgements: how long to wait for the answer, reconnecting included. */
  readonly timeoutMs?: number | undefined
  /** The token of a FENCEREQ. */
  readonly fence?: number | undefined
  readonly followUp?: FollowUp | undefined
  /** The `laneOfKey` of its messages that have a key and are not jobs. @internal */
  readonly keyLanes?: readonly string[] | undefined
  /** Asked just before it is sent, when the client knows its broker. An error fails the transaction. @internal */
  readonly refusal?: (() => GomqError | undefined) | undefined
}

/** A transaction without an answer. */
interface Pending {
  form: TransactionForm
  readonly done: readonly TransactedMessage[]
  readonly fence: number | undefined
  readonly refusal: (() => GomqError | undefined) | undefined
  /** Set for follow-up jobs. */
  readonly capacityWait: CapacityWait | undefined
  /** While the jobs wait for capacity: when they are sent again. */
  retryMs: number | undefined
  readonly waiter: Waiter<Transacted>
  readonly topics: ReadonlySet<string>
  /**
   * Lets later publishes to its topics go, which wait for the answer. Undefined until all earlier publishes to these
   * topics have their answers.
   */
  endHold: (() => void) | undefined
  /**
   * Whether only this transaction may settle its messages. Without a connection the messages go back to the program, so
   * that the client claims them when it reconnects.
   */
  isReserved: boolean
  /** Request id on this connection; undefined if the transaction was not sent on it. */
  requestId: number | undefined
  /** Whether the transaction was sent on an earlier connection, and so may be stored. */
  isDoubted: boolean
  /** Set when it is first sent. */
  call: OpenCall | undefined
  /** When the transaction stops waiting for a connection. */
  deadlineMs: number
  /** Whether it fails at `deadlineMs` as a publish does: with or without a connection. */
  readonly isTimed: boolean
}

/**
 * Transactions of a session: messages and acknowledgements that are stored together or not at all. If the connection is
 * lost, a transaction waits for the next one, as long as the broker keeps its messages for this client.
 */
export class Transactions {
  readonly #port: TransactionsPort
  readonly #pending = new Set<Pending>()
  /** Those that were not sent on this connection, in the order of the calls. */
  #unsent = new Set<Pending>()
  /** Those on their way that may be sent again, and must keep their place. */
  readonly #repeatable = new Set<Pending>()
  /** See {@link CapacityWait}. */
  readonly #deadlocks = new Map<string, number>()

  constructor(port: TransactionsPort) {
    this.#port = port
  }

  get isIdle(): boolean {
    return this.#pending.size === 0
  }

  /** Whether a transaction would go out at once: the client is connected, and none waits to be sent. */
  get canPipeline(): boolean {
    return this.#unsent.size === 0 && this.#port.isEstablished
  }

  /** Sends a transaction. If it fails, the program can settle the messages as before. */
  transact(
    batches: readonly Uint8Array[],
    done: readonly TransactedMessage[],
    waiter: Waiter<Transacted>,
    nowMs: number,
    options: TransactOptions = {},
  ): void {
    const { ids, jobs, timeoutMs, fence, followUp, keyLanes = [] } = options
    const { isEstablished } = this.#port
    const form = { batches, ids, jobs }
    // Subscription ids are per client, so here the ids of another client's message would name a different message.
    if (!done.every(({ receiver }) => this.#port.isReceiver(receiver)))
      return waiter.reject(new GomqError('INVALID_ARGUMENT', otherClientText(nounsIn({ done, form }))))
    const isTimed = timeoutMs !== undefined
    const waitMs = timeoutMs ?? this.#waitMsOf(done)
    if (!isEstablished && !isTimed && waitMs === 0) {
      for (const message of done) if (message.reserve()) message.lose()
      return waiter.reject(new GomqError('CONNECTION_LOST', noConnectionText(nounsIn({ done, form }))))
    }
    const refusal = isEstablished ? refusalOfSize(form, done, this.#port) : undefined
    if (refusal !== undefined) return waiter.reject(refusal)
    if (!reserveAll(done)) return waiter.reject(reassigned(NOT_HERE, nounsIn({ done, form })))
    const transaction: Pending = {
      form,
      done,
      fence,
      refusal: options.refusal,
      capacityWait: jobs && followUp && new CapacityWait(followUp, nowMs, waitMs, this.#deadlocks),
      retryMs: undefined,
      waiter,
      isTimed,
      topics: new Set(batches.map((batch) => laneOf(topicOf(batch))).concat(keyLanes)),
      isReserved: true,
      endHold: undefined,
      call: undefined,
      requestId: undefined,
      isDoubted: false,
      deadlineMs: nowMs + waitMs,
    }
    this.#pending.add(transaction)
    this.#unsent.add(transaction)
    if (!isEstablished) release(transaction)
    this.#port.holdInOrder(transaction.topics, (endHold) => {
      if (!this.#pending.has(transaction)) return endHold()
      transaction.endHold = endHold
      if (this.#unsent.size === 1) this.flush()
    })
  }

  /**
   * Sends transactions that have waited for a connection, for earlier publishes, or for the client to rejoin the groups
   * of their messages. None passes an earlier one with the same topic or key.
   */
  flush(): void {
    if (this.#unsent.size === 0) return
    const ahead = new CallsAhead()
    const namesOf = ({ capacityWait }: Pending) => capacityWait?.followUp.orderNames
    for (const transaction of this.#repeatable) ahead.add(transaction.topics, namesOf(transaction))
    for (const transaction of this.#unsent) {
      if (!ahead.holdUp(transaction.topics, namesOf(transaction))) this.#trySend(transaction)
      if (this.#unsent.has(transaction)) ahead.add(transaction.topics, undefined)
      else if (this.#repeatable.has(transaction)) ahead.add(transaction.topics, namesOf(transaction))
    }
  }

  /** Called when the broker has stored a transaction. Ignores unknown ids. */
  handleTransacted(packet: TransactedPacket): void {
    const transaction = this.#find(packet.requestId)
    if (transaction === undefined) return
    this.#remove(transaction)
    for (const message of transaction.done) message.finish()
    const { ids } = transaction.form
    transaction.waiter.resolve(ids === undefined ? packet : { ...packet, ids })
  }

  /**
   * Called when the broker has refused a request.
   *
   * @returns whether it was a transaction
   */
  handleRefused(requestId: number, error: GomqError): boolean {
    const transaction = this.#find(requestId)
    if (transaction === undefined) return false
    if (error.subcode === 'RESULT_WAITS') restart(transaction)
    else if (!this.#waitsForCapacity(transaction, error)) {
      this.#reject(transaction, error)
      return true
    }
    this.#repeatable.delete(transaction)
    transaction.requestId = undefined
    this.#unsent = new Set([...this.#pending].filter((each) => each.requestId === undefined))
    this.#trySend(transaction)
    return true
  }

  /** Called when the connection is lost. Transactions that can be repeated wait for the next one. */
  handleClosed(nowMs: number): void {
    this.#unsent = new Set(this.#pending)
    this.#repeatable.clear()
    for (const transaction of [...this.#pending]) {
      const { done, requestId } = transaction
      release(transaction)
      const waitMs = this.#waitMsOf(done)
      transaction.isDoubted ||= requestId !== undefined
      transaction.requestId = undefined
      if (!transaction.isTimed) transaction.deadlineMs = nowMs + waitMs
      if (waitMs === 0) this.#abandon(transaction)
    }
  }

  /** Gives up transactions that have waited too long, and asks for capacity again. */
  handleTick(nowMs: number): void {
    for (const transaction of [...this.#pending]) {
      if (nowMs >= (transaction.retryMs ?? Number.POSITIVE_INFINITY)) transaction.retryMs = undefined
      if (nowMs < transaction.deadlineMs) continue
      if (transaction.isTimed) this.#timeOut(transaction)
      else if (transaction.requestId === undefined && !this.#port.isEstablished) this.#abandon(transaction)
    }
    this.flush()
  }

  /** When {@link handleTick} has something to do; undefined if nothing waits. */
  nextDeadlineMs(): number | undefined {
    let nextMs: number | undefined
    for (const { isTimed, deadlineMs, retryMs } of this.#pending) {
      const atMs = retryMs ?? (isTimed || !this.#port.isEstablished ? deadlineMs : undefined)
      if (atMs !== undefined) nextMs = Math.min(atMs, nextMs ?? atMs)
    }
    return nextMs
  }

  /** Rejects all transactions. Called when the session ends. */
  endAll(): void {
    for (const transaction of [...this.#pending]) {
      release(transaction)
      transaction.isDoubted ||= transaction.requestId !== undefined
      this.#abandon(transaction)
    }
  }

  /** How many milliseconds the transaction may wait for a connection. */
  #waitMsOf(done: readonly TransactedMessage[]): number {
    return done.length === 0 ? this.#port.requestTimeoutMs : Math.min(...done.map(({ keptMs }) => keptMs))
  }

  #waitsForCapacity(transaction: Pending, error: GomqError): boolean {
    const { capacityWait, form } = transaction
    if (capacityWait === undefined || !isJobsFull(error)) return false
    const next = capacityWait.next(form, this.#port.nowMs())
    if (next !== 'promote') transaction.retryMs = next
    else {
      // One that may be stored must keep its form, so that a remembered answer fits.
      if (!transaction.isDoubted) transaction.form = capacityWait.followUp.promoted?.() ?? form
      capacityWait.followUp.handlePromoted()
    }
    if (typeof next === 'number') capacityWait.followUp.handleBrokerFull?.()
    return next !== undefined
  }

  #trySend(transaction: Pending): void {
    const { done, fence, endHold, isDoubted, capacityWait } = transaction
    if (!this.#port.isEstablished || endHold === undefined || transaction.retryMs !== undefined) return
    if (done.some(({ receiver }) => this.#port.isJoining(receiver))) return
    transaction.call ??= this.#port.openCall()
    const { batches, ids, jobs } = transaction.form
    // One that may be stored must learn its outcome.
    const refusal =
      refusalOfSize(transaction.form, done, this.#port) ?? (isDoubted ? undefined : transaction.refusal?.())
    if (refusal !== undefined) return this.#reject(transaction, refusal)
    if (!transaction.isReserved && !reserveAll(done))
      return this.#reject(transaction, reassigned(NOT_HERE, nounsIn(transaction)))
    transaction.isReserved = true
    const requestId = this.#port.nextRequestId()
    transaction.requestId = requestId
    this.#unsent.delete(transaction)
    const isOrdered = capacityWait !== undefined && capacityWait.followUp.orderNames?.length !== 0
    if (isOrdered) this.#repeatable.add(transaction)
    const isRepeated = isDoubted || null
    const call = transaction.call.send(this.#port.nowMs())
    const results = done.flatMap(({ offset, result }) => (result === undefined ? [] : { offset, ...result }))
    const suspensions = done.flatMap(({ suspension, subscriptionId, dispatchId, offset }) =>
      suspension === undefined ? [] : { ...suspension, subscriptionId, dispatchId: dispatchId!, offset },
    )
    this.#port.send({
      type: PacketType.TRANSACT,
      requestId,
      acks: acksOf(done),
      batches: [...batches],
      ids,
      jobs,
      results: results.length > 0 ? results : undefined,
      suspensions: suspensions.length > 0 ? suspensions : undefined,
      fence,
      isRepeated,
      call,
      ...capacityWait?.marks,
    })
  }

  #find(requestId: number): Pending | undefined {
    for (const transaction of this.#pending) if (transaction.requestId === requestId) return transaction
    return undefined
  }

  #remove(transaction: Pending): void {
    this.#pending.delete(transaction)
    this.#repeatable.delete(transaction)
    this.#unsent.delete(transaction)
    transaction.call?.close()
    transaction.endHold?.()
  }

  #timeOut(transaction: Pending): void {
    const isUnknown = transaction.isDoubted || transaction.requestId !== undefined
    this.#remove(transaction)
    const retriable = isSafeToRepeat(transaction)
    const advice = retriable ? repeatAdvice(true) : 'give jobs a dedupeId if you repeat such calls'
    const message = isUnknown
      ? `the broker did not answer in time; the job may still be stored; ${advice}`
      : 'no broker accepted the job in time; it is not stored'
    transaction.waiter.reject(new GomqError(isUnknown ? 'OUTCOME_UNKNOWN' : 'TIMEOUT', message, { retriable }))
  }

  #abandon(transaction: Pending): void {
    this.#reject(transaction, new GomqError('CONNECTION_LOST', noConnectionText(nounsIn(transaction))))
  }

  #reject(transaction: Pending, error: GomqError): void {
    if (transaction.isReserved) for (const message of transaction.done) message.restore()
    this.#remove(transaction)
    // The retry has failed, but the broker may have stored the first attempt.
    const isUnknown = transaction.isDoubted && error.code !== 'OUTCOME_UNKNOWN'
    const failure = isUnknown
      ? new GomqError('OUTCOME_UNKNOWN', unknownText(nounsIn(transaction)), { cause: error })
      : error
    transaction.waiter.reject(isSafeToRepeat(transaction) ? asRepeatable(failure) : failure)
  }
}

/** Messages that a failed transaction acknowledges come again, so the program has nothing to repeat. */
function isSafeToRepeat({ form, done }: Pending): boolean {
  return done.length === 0 && isDeduplicated(form)
}

/**
 * The broker has not stored the transaction, and now has space for its results. It is sent as a new call, because after
 * a long wait the broker could not tell the old one from a call whose answer it has forgotten.
 */
function restart(transaction: Pending): void {
  transaction.call?.close()
  transaction.call = undefined
  transaction.isDoubted = false
}

/** Returns the messages to the program, so that the client claims them on the next connection. */
function release(transaction: Pending): void {
  if (transaction.isReserved) for (const message of transaction.done) message.lose()
  transaction.isReserved = false
}

/**
 * Reserves all messages.
 *
 * @returns false if one is no longer with the program; then none is reserved
 */
function reserveAll(done: readonly TransactedMessage[]): boolean {
  const refused = done.findIndex((message) => !message.reserve())
  if (refused < 0) return true
  for (const message of done.slice(0, refused)) message.restore()
  return false
}

/**
 * The acknowledgements for the packet. Neighbouring offsets share a range. A list has a limited length, so there may be
 * several lists for one subscription.
 */
function acksOf(done: readonly TransactedMessage[]): TransactionAck[] {
  const acks: TransactionAck[] = []
  const open = new Map<number, number[]>()
  for (const { subscriptionId, dispatchId, offset, suspension } of done) {
    if (suspension !== undefined) continue
    const width = dispatchId === undefined ? 2 : 3
    let messages = open.get(subscriptionId)
    const isNeighbour = messages?.at(-1) === offset && (dispatchId === undefined || messages.at(-3) === dispatchId)
    if (messages !== undefined && isNeighbour) {
      messages[messages.length - 1] = offset + 1
      continue
    }
    if (messages === undefined || messages.length >= width * ACK_RANGES_MAX) {
      messages = []
      open.set(subscriptionId, messages)
      acks.push({ subscriptionId, messages })
    }
    if (dispatchId !== undefined) messages.push(dispatchId)
    messages.push(offset, offset + 1)
  }
  return acks
}

/** The nouns for what a transaction acknowledges, or else for what it adds. */
function nounsIn({ done, form }: Pick<Pending, 'done' | 'form'>): Nouns {
  return nounsOf((done[0] ?? form.jobs?.[0])?.group)
}
