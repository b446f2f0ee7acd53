import {
  columnOf,
  DeliveredRecords,
  type DescribedJob,
  GomqError,
  type GroupSettings,
  JOB_STATES,
  nounsOf,
  OUTCOMES,
  uncountedChargeWarning,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import type { HeldMessage, Membership } from '../../session/groups/membership.js'
import type { MembershipListener } from '../../session/groups/membership-request.js'
import { reassigned } from '../../session/groups/message-losses.js'
import type { StartAnswer } from '../../session/groups/message-starts.js'
import type { SettleAnswer, Settlement } from '../../session/groups/settlements.js'
import type { BrokerRequest } from '../../session/pending-requests.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { HookedDeliveries } from '../hooks.js'
import { askAboutJob, type JobPort } from '../jobs/job.js'
import { askAboutQueue } from '../jobs/job-details.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import * as internal from '../member-keys.js'
import { warnOnce } from '../options/option-rules.js'
import { messageClassOf } from '../queues/queue-job.js'
import type { MessageOwner } from '../subscribing/message.js'
import { BATCH_MESSAGES_MAX, MessageBatches } from '../subscribing/message-batches.js'
import { MessageIterator, type MessageSource } from '../subscribing/message-iterator.js'
import { ReaderQueue } from '../subscribing/reader-queue.js'
import { silent } from '../subscribing/silent.js'
import { Attempt } from './attempt.js'
import type { AttemptedMessage } from './attempt-calls.js'
import type { GroupMessage } from './group-message.js'
import type { GroupMessageOwner } from './group-message-owner.js'
import { GroupSubscription } from './group-subscription.js'
import { warnOfLateCharge } from './late-charge.js'

/** What a consumer needs from its client. */
export interface GroupConsumerOwner extends JobPort {
  /** Largest value of a message, in bytes. */
  messageBytesMax(): number
  /** Sends acknowledgements and credit soon. */
  flushSoon(): void
  /** Sends what is due when all runnable handlers have run. */
  flushAfterTurn(): void
  /** Called when the client is closed, while outcomes can still be sent. */
  readonly beforeClientEnds: Set<() => void>
  /** Writes what is due to the socket before it returns. */
  flushNow(): void
  /** Whether acknowledgements are sent in the next microtasks. */
  isFlushDue(): boolean
  leave(membership: Membership): Promise<void>
  /** See `GroupMessageOwner.commit`. */
  commit(message: TransactedMessage, children: readonly ChildJob[]): Promise<unknown>
  readonly publish: MessageOwner['publish']
  readonly parsesJson: boolean | 'always'
  handleWindow(subscription: GroupSubscription, isFull: boolean, openMessages: number): void
  handleMissed(subscription: GroupSubscription, from: number, to: number): void
  handlePassedOver(subscription: GroupSubscription, offset: number): void
  handleMissedQos0?(): void
  readonly handleSettings?: MembershipListener['handleSettings']
}

/**
 * Passes the messages of one membership to the program. A worker uses it directly, and a loop through its
 * {@link subscription}.
 */
export class GroupConsumer<T = unknown> {
  /** What the program gets, from `client.subscribe` and in events. */
  readonly subscription: GroupSubscription<T> = new GroupSubscription(this)
  readonly #owner: GroupConsumerOwner
  readonly #source: MessageSource<GroupMessage<T>>
  readonly #messageOwner: MessageOwner
  readonly #hooks: HookedDeliveries | undefined
  readonly #groupOwner: GroupMessageOwner
  readonly #readers = new ReaderQueue<GroupMessage<T>>()
  readonly #onEnd: (() => void)[] = []
  /** Messages for the loops that wait until the broker allows their start, the oldest first. */
  readonly #starting: GroupMessage<T>[] = []
  #hasBatchLoop = false
  #membership!: Membership
  #asked: Settlement | undefined
  #answer: Promise<SettleAnswer> | undefined
  #direct: AsyncIterator<GroupMessage<T>, undefined> | undefined

  constructor(owner: GroupConsumerOwner, isAutoAck: boolean, hooks?: HookedDeliveries) {
    this.#hooks = hooks
    this.#owner = owner
    this.#messageOwner = {
      qos: 1,
      parsesJson: owner.parsesJson,
      isRetained: () => false,
      publish: owner.publish,
      // A `GroupMessage` settles itself.
      ack: () => undefined,
      transacted: () => undefined,
      settled: () => Promise.resolve(),
    }
    const patientPort = { ask: (request: BrokerRequest) => owner.ask(request, Number.POSITIVE_INFINITY) }
    this.#groupOwner = {
      group: () => this.#membership.request.group,
      acknowledge: (held, result) => {
        held.dispatch.membership.settle(held, OUTCOMES.done, result)
        owner.flushSoon()
      },
      settle: (held, outcome, result) => {
        const settlement = held.dispatch.membership.settle(held, outcome, result)
        owner.flushSoon()
        if (settlement === undefined)
          return silent(
            Promise.reject(
              held.cancelledBy ??
                reassigned(
                  'its time limit passed, or the connection was lost',
                  nounsOf(this.#membership.request.group),
                ),
            ),
          )
        const settled: Promise<void> = this.#answerTo(settlement).then((answer) => {
          const error = held.cancelledBy ?? answer(held.offset)
          if (error === null) return
          // The cancellation came while the outcome was on its way.
          if (error.code === 'JOB_CANCELLED') held.cancelledBy = error
          void silent(settled)
          throw error
        })
        return settled
      },
      pause: (held, outcome) => {
        const settlement = held.dispatch.membership.pause(held, outcome)
        // If the handler ends in this turn, its outcome shares the write.
        owner.flushAfterTurn()
        return this.#answerTo(settlement).then((answer) => {
          const error = answer(held.offset)
          if (error !== null) throw error
        })
      },
      extend: (held, ms) => {
        if (ms === Number.POSITIVE_INFINITY) held.deadlineMs = ms
        else held.deadlineMs = Math.max(held.deadlineMs, owner.nowMs() + (ms ?? this.settings!.ackTimeoutMs))
      },
      traits: ({ offset, dispatch: { membership, interruptions, postponements, suspensions } }) => {
        const { maxAttempts, tenants } = membership.settings ?? {}
        return {
          maxAttempts,
          interruptions,
          postponements: postponements?.get(offset),
          suspension: suspensions?.get(offset),
          tenantsBy: tenants?.by,
        }
      },
      transacted: (held, result) => held.dispatch.membership.transacted(held, result),
      commit: (...given) => owner.commit(...given),
      resultBytesMax: () => owner.messageBytesMax(),
      progress: (held, value) => {
        if (held.dispatch.membership.progress(held, value, owner.nowMs())) owner.flushNow()
        else owner.flushAfterTurn()
      },
      log: (held, line) => {
        held.dispatch.membership.log(held, line)
        owner.flushAfterTurn()
      },
      charge: (held, cost) => {
        const { membership } = held.dispatch
        // The handler may block the event loop next. Later charges share a packet, because there can be many.
        const isUrgent = held.cost === undefined && !held.isSettled
        if (!membership.charge(held, cost)) return warnOfLateCharge()
        const warning = uncountedChargeWarning(membership.request.group, membership.settings!)
        if (warning !== undefined) warnOnce(warning, warning)
        if (isUrgent) owner.flushNow()
        else owner.flushAfterTurn()
      },
      save: async ({ dispatch: { membership, number } }, id, update) => {
        const holder = { member: membership.memberId, dispatchId: number }
        await askAboutQueue(patientPort, membership.request.group, { action: 'update', id, update, holder })
      },
      write: async (held, id, output) => {
        const { membership, number } = held.dispatch
        const holder = { member: membership.memberId, dispatchId: number }
        await askAboutQueue(patientPort, membership.request.group, { action: 'write', id, output, holder })
        held.written = output.sequence + Math.max(1, output.chunks.length)
      },
      children: async (id, from) =>
        (await askAboutJob(owner, this.#membership.request.group, id, { action: 'children', from })).jobs,
      steps: async (id, seen) =>
        (await askAboutJob(owner, this.#membership.request.group, id, { action: 'steps', seen })).output!,
    }
    this.#source = {
      isAutoAck,
      take: () => (this.#readers.count > 0 ? undefined : this.#take()),
      takeMore: (messages, countMax) => {
        const nowMs = owner.nowMs()
        while (this.#readers.count === 0 && messages.length < countMax) {
          const message = this.#advance(0, nowMs)
          if (message === undefined) return
          messages.push(message)
        }
      },
      wait: (reader) => {
        this.#readers.push(reader)
        this.#reportReaders()
      },
      withdraw: (reader) => {
        this.#readers.withdraw(reader)
        for (const message of this.#starting.splice(this.#readers.count)) this.#membership.requeue(heldOf(message))
        this.#reportReaders()
      },
    }
  }

  attach(membership: Membership): void {
    this.#membership = membership
    if (membership.isOver) this.#handleReadable()
  }

  /** Whether the broker gives it only some kinds of jobs. */
  get hasKinds(): boolean {
    return this.#membership.request.kinds !== undefined
  }

  /**
   * Whether a waiting job of its queue will start by itself within this time.
   * @param isFirst  whether the worker has had no job yet. It then also expects one of an empty or paused queue
   */
  async expectsJobWithin(soonMs: number, isFirst: boolean): Promise<boolean> {
    const { counts, awaitsResume, startsSoon } = await askAboutQueue(this.#owner, this.#membership.request.group, {
      action: 'counts',
      soonMs,
    })
    if (isFirst && (counts[JOB_STATES.indexOf('queued')] === 0 || awaitsResume !== false)) return true
    return startsSoon === true
  }

  /** Gets the events of the session. */
  readonly listener: MembershipListener = {
    handleReadable: () => this.#handleReadable(),
    handleWindow: (isFull, open) => this.#owner.handleWindow(this.subscription, isFull, open),
    handleMissed: (from, to) => this.#owner.handleMissed(this.subscription, from, to),
    handleSettings: (...news) => this.#owner.handleSettings?.(...news),
    handleMissedQos0: () => this.#owner.handleMissedQos0?.(),
    handlePassedOver: (offset) => this.#owner.handlePassedOver(this.subscription, offset),
  }

  /** Undefined until the client has joined. */
  get settings(): GroupSettings | undefined {
    return this.#membership.settings
  }

  /** Whether it has left its group for good, as when its client is closed. */
  get hasLeft(): boolean {
    return this.#membership.end !== undefined
  }

  /** Calls `listener` when the subscription has ended; at once if it has ended already. */
  onEnd(listener: () => void): void {
    if (this.#membership.isOver) listener()
    else this.#onEnd.push(listener)
  }

  /** Calls `run` when the client is closed, while outcomes can still be sent. @returns a function that cancels this */
  beforeClientEnds(run: () => void): () => void {
    this.#owner.beforeClientEnds.add(run)
    return () => void this.#owner.beforeClientEnds.delete(run)
  }

  /** Starts a loop over single messages. */
  loop(): AsyncIterator<GroupMessage<T>, undefined> {
    const loop = new MessageIterator(this.#source)
    return this.#hooks?.around(loop) ?? loop
  }

  /** Starts a loop over arrays of messages. */
  batches(): AsyncIterableIterator<readonly GroupMessage<T>[]> {
    this.#hasBatchLoop = true
    const loop = new MessageBatches(this.#source)
    return this.#hooks?.around(loop) ?? loop
  }

  /** See `GroupSubscription.next`. */
  next(): Promise<IteratorResult<GroupMessage<T>, undefined>> {
    this.#direct ??= this.loop()
    return this.#direct.next()
  }

  /**
   * Returns the next message synchronously; undefined if none has arrived.
   *
   * @throws GomqError  the error that ended the subscription
   */
  takeNext(): GroupMessage<T> | undefined {
    return this.#source.take()?.value
  }

  /**
   * Must be called directly before the program starts on a message. The loops do that themselves; a worker does it when
   * it is ready to call its handler.
   *
   * @param isJustTaken  whether nothing was awaited since the message was taken. Saves a reading of the clock
   */
  begin(message: GroupMessage<T>, isJustTaken: boolean): StartAnswer {
    const answer = this.#membership.begin(heldOf(message), isJustTaken ? undefined : this.#owner.nowMs())
    if (answer === 'after a flush') this.#owner.flushNow()
    else this.#owner.flushAfterTurn()
    return answer
  }

  /**
   * Like {@link begin}, for all messages of a batch or none. Those that are no longer here are left out.
   * @returns the message for which to wait; undefined: they have started
   */
  beginAll(messages: readonly GroupMessage<T>[]): GroupMessage<T> | undefined {
    const nowMs = this.#owner.nowMs()
    const [waiting] = messages.filter((message) => this.#membership.prepare(heldOf(message), nowMs) === 'later')
    this.#owner.flushAfterTurn()
    // They follow each other, so only the first can wait for its turn.
    return waiting ?? messages.find((message) => this.begin(message, true) === 'later')
  }

  /** See `Membership.requeue`. */
  requeue(message: GroupMessage<T>): void {
    this.#membership.requeue(heldOf(message))
    this.#owner.flushSoon()
  }

  /** Resolves when {@link begin} is to be called again, after it has answered `later`. */
  answerFor(message: GroupMessage<T>): Promise<void> {
    return new Promise((resolve) => (heldOf(message).onAnswer = resolve))
  }

  /** Sets who hears of the jobs that die without a worker. */
  onDeath(listener: ((info: { message: GroupMessage<T>; error: GomqError }) => void) | undefined): void {
    const emit = ({ job, message }: DescribedJob) =>
      message &&
      listener!({ message: this.#deadMessage(job, message), error: new GomqError('JOB_DEAD', job.error ?? '') })
    this.#membership.onDeaths = listener && ((jobs) => jobs.forEach(emit))
    this.#owner.flushAfterTurn()
  }

  /** See `Membership.handlePromoted`. */
  handlePromoted(): void {
    this.#membership.handlePromoted(this.#owner.nowMs())
    this.#owner.flushSoon()
  }

  /** Must be called before readers that wait give up. See `Membership.recallCredit`. */
  resetCredit(then: () => void): void {
    this.#membership.recallCredit(then)
    this.#owner.flushSoon()
  }

  /**
   * Whether the next handler must wait for acknowledgements that are sent in the next microtasks. If it must ask the
   * broker anyway, both packets share a write, and so a sync.
   */
  get isFlushDue(): boolean {
    return this.#owner.isFlushDue() && !this.#membership.mustAskForNext(this.#owner.nowMs())
  }

  /** See `GroupSubscription.stop`. */
  stop(): void {
    this.#membership.leave()
    this.#owner.flushSoon()
  }

  /** See `GroupSubscription.close`. */
  close(): Promise<void> {
    return this.#owner.leave(this.#membership)
  }

  /** One promise for all messages that are settled together. */
  #answerTo(settlement: Settlement): Promise<SettleAnswer> {
    if (this.#asked !== settlement) {
      this.#asked = settlement
      this.#answer = new Promise((resolve) => settlement.onFinished(resolve))
    }
    return this.#answer!
  }

  /** A job that this member has never held. It cannot be settled. */
  #deadMessage({ attempt, topic }: DescribedJob['job'], batch: Uint8Array): GroupMessage<T> {
    const dispatch = { membership: this.#membership, attempt }
    const held = { dispatch, isSettled: true, lostBy: undefined, cancelledBy: undefined, onLost: undefined }
    const records = DeliveredRecords.ofPacket(
      { header: null, ranges: null, payload: batch, topics: columnOf([topic]) },
      crc32,
    )
    return this.#messageOf(records, 0, topic, held as HeldMessage)
  }

  #reportReaders(): void {
    this.#membership.handleReaders(Math.max(0, this.#readers.count - this.#starting.length))
    this.#owner.flushSoon()
  }

  #handleReadable(): void {
    if (this.#membership === undefined) return
    const before = this.#readers.count - this.#starting.length
    this.#readers.serve(() => this.#take())
    if (this.#readers.count - this.#starting.length !== before) this.#reportReaders()
    if (this.#membership.isOver) for (const listener of this.#onEnd.splice(0)) listener()
  }

  #take(): IteratorResult<GroupMessage<T>, undefined> | undefined {
    const message = this.#advance(this.#hasBatchLoop ? BATCH_MESSAGES_MAX : Math.max(1, this.#readers.count))
    if (message !== undefined) return { done: false, value: message }
    const { end, isOver } = this.#membership
    if (end) throw end
    return isOver ? { done: true, value: undefined } : undefined
  }

  /**
   * The next message for the program; undefined if none has arrived, or its start is not allowed yet.
   * @param startingMax  how many messages may wait for the broker's permission, because the program wants them now
   */
  #advance(startingMax: number, nowMs: number = this.#owner.nowMs()): GroupMessage<T> | undefined {
    const membership = this.#membership
    const { consumer = 'loop' } = membership.request
    if (consumer !== 'loop') return this.#takeMessage(nowMs)
    const starting = this.#starting
    while (starting.length > 0) {
      const answer = this.begin(starting[0]!, false)
      if (answer === 'later') break
      const message = starting.shift()
      if (answer !== 'never') return message
    }
    for (;;) {
      if (starting.length >= startingMax && (starting.length > 0 || membership.mustAskForNext(nowMs))) return undefined
      const message = this.#takeMessage(nowMs)
      if (message === undefined || (starting.length === 0 && this.begin(message, true) !== 'later')) return message
      const held = heldOf(message)
      membership.prepare(held, nowMs)
      this.#owner.flushAfterTurn()
      held.onAnswer = this.listener.handleReadable
      starting.push(message)
    }
  }

  #takeMessage(nowMs: number): GroupMessage<T> | undefined {
    const membership = this.#membership
    const held = membership.take(nowMs)
    return held && this.#messageOf(membership.records, membership.index, membership.records.topic, held)
  }

  #messageOf(records: DeliveredRecords, index: number, topic: string, held: HeldMessage): GroupMessage<T> {
    const attemptOf = (message: AttemptedMessage) => new Attempt(message, this.#groupOwner, held)
    return new (messageClassOf(topic))(records, index, this.#messageOwner, attemptOf)
  }
}

/** What the session knows of a message. */
function heldOf<T>(message: GroupMessage<T>): HeldMessage {
  return message[internal.attempt].held
}
