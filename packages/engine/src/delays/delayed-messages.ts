import {
  Attribute,
  attributesOf,
  baseOffsetOf,
  clearRetain,
  DELAYED_PREFIX,
  delayedTopicOf,
  errorPacketOf,
  GomqError,
  inflatedBatchBytesOf,
  isOfQueue,
  type ListedMessage,
  type ListreqPacket,
  laneOf,
  nextOffsetOf,
  type Offset,
  PacketType,
  type RetryreqPacket,
  shortTopicOf,
  topicOf,
  topicOfDelayed,
} from '@gomq/protocol'
import { checkChangesJob, maySeeJob } from '../access/job-access.js'
import { Principal } from '../access/principal.js'
import { type Reply, recordsOf } from '../calls/reply.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { ReadableBatches } from '../delivery/readable-batches.js'
import {
  DELAYED_AHEAD_MAX,
  DELAYED_AHEAD_MS,
  DELAYED_AT_ONCE,
  DELAYED_BYTES_AT_ONCE,
  DELAYED_CHECK_MS,
  DELAYED_PASSED_MAX,
  DELAYED_RETRY_MS,
  READ_BYTES_MAX,
} from '../limits.js'
import type { LogReads } from '../log/log-reads.js'
import type { PublishHandler } from '../publishing/publish-handler.js'
import type { PublisherRecorder } from '../publishing/publisher-recorder.js'
import type { ControlRecord } from '../state/control-record.js'
import { endOfWait } from '../state/delays/delays.js'
import { DOOMED, doomedTopicOf } from '../state/jobs/job.js'
import type { Timed } from '../time/timed.js'
import { DeletedTopics } from './deleted-topics.js'
import { ReadAhead } from './read-ahead.js'
import { type DueMessage, releasedBatches } from './released-batches.js'

/**
 * Publishes delayed messages when they are due. Each is published in one atomic unit with a record that it no longer
 * waits, so that after a crash either both are stored or neither.
 *
 *     publish   [batch in $delayed/orders][812 is due at 12:00]
 *     12:00     [the same message in orders][812 waits no longer]
 */
export class DelayedMessages implements Timed {
  readonly deletedTopics: DeletedTopics
  readonly #context: EngineContext
  readonly #publishHandler: PublishHandler
  readonly #publisherRecorder: PublisherRecorder
  readonly #reads: LogReads
  readonly #ahead: ReadAhead
  readonly #readable: ReadableBatches | undefined
  /**
   * Messages that cannot be released (published to their topic) now. Most have a pending record that publishes, cancels
   * or reschedules them. The others are damaged on this broker's disk, and stay in the log for a broker with an intact
   * copy.
   */
  readonly #leaving = new Set<number>()
  /** Parents that a pending record makes due. */
  readonly #unblocked = new Set<number>()
  #isReleasing = false
  /** Callbacks that answer the pending calls of {@link settle}. */
  readonly #asked = new Set<(result: number | GomqError) => void>()
  #isOver = false
  #spareBytes = Number.POSITIVE_INFINITY
  /** After a failure: when to try again. */
  #notBeforeMs = 0
  /** When to read ahead next. */
  #readAtMs = 0

  constructor(
    context: EngineContext,
    publishHandler: PublishHandler,
    publisherRecorder: PublisherRecorder,
    reads: LogReads,
  ) {
    const { outbox, inflate, crc32 } = context.options
    this.#context = context
    this.#publishHandler = publishHandler
    this.#publisherRecorder = publisherRecorder
    this.#reads = reads
    this.deletedTopics = new DeletedTopics(context, this.#reads, (offsets) => this.#free(offsets))
    this.#readable = inflate && new ReadableBatches(inflate, crc32)
    this.#ahead = new ReadAhead(this.#reads, {
      sourceOf: (offset) => context.state.jobs.updates.sourceOf(offset),
      handleRead: (error) => {
        const { nowMs } = context.delivery
        // A read error is not reported here, because the log reports it itself.
        if (error !== undefined) return void (this.#notBeforeMs = nowMs + DELAYED_RETRY_MS)
        this.handleTick(nowMs)
        this.#releaseUnblocked()
      },
      handleDamaged: (offset, error) => {
        this.#leaving.add(offset)
        outbox.delayedDamaged?.(offset as Offset, error)
      },
    })
  }

  get nextDeadlineMs(): number | undefined {
    const { state, delivery } = this.#context
    const { firstMs } = state.delays
    if (firstMs === undefined || this.#isReleasing) return undefined
    const readAtMs = Math.max(firstMs - DELAYED_AHEAD_MS, this.#readAtMs)
    // Never later than one retry interval from now, because the clock may have been set back.
    return Math.max(Math.min(firstMs, readAtMs), Math.min(this.#notBeforeMs, delivery.nowMs + DELAYED_RETRY_MS))
  }

  /** Reads messages that are due soon, and publishes those that are due, a limited number at a time. */
  handleTick(nowMs: number): void {
    const { delays } = this.#context.state
    this.#readAtMs = 0
    // The commit of a release calls this method again.
    if (this.#isOver || this.#isReleasing) return
    if (delays.firstMs === undefined || delays.firstMs > nowMs + DELAYED_AHEAD_MS) return
    if (nowMs < this.#notBeforeMs && nowMs >= this.#notBeforeMs - DELAYED_RETRY_MS) return
    const due: number[] = []
    const unread: number[] = []
    let count = 0
    let passed = 0
    let nextMs = Number.POSITIVE_INFINITY
    this.#readAtMs = Number.POSITIVE_INFINITY
    for (const offset of delays.earliest()) {
      const dueMs = delays.dueMsOf(offset)!
      if (dueMs > nowMs + DELAYED_AHEAD_MS) this.#readAtMs = dueMs - DELAYED_AHEAD_MS
      if (dueMs > nowMs + DELAYED_AHEAD_MS || count === DELAYED_AHEAD_MAX || unread.length === DELAYED_AT_ONCE) break
      if (this.#leaving.has(offset)) {
        if (++passed === DELAYED_PASSED_MAX) break
        continue
      }
      count++
      if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs)
      else if (count <= DELAYED_AT_ONCE) this.#context.jobs.handleDue(offset)
      if (this.#ahead.get(offset) === undefined) unread.push(offset)
      else if (dueMs <= nowMs && unread.length === 0 && due.length < DELAYED_AT_ONCE) due.push(offset)
    }
    if (unread.length > 0) this.#ahead.read(unread, due.length === 0)
    if (due.length > 0 && this.#spareBytes > 0) this.#release(due)
    else if (due.length > 0) this.#notBeforeMs = nowMs + DELAYED_RETRY_MS
    else if (delays.firstMs <= nowMs && unread.length === 0)
      this.#notBeforeMs = Math.min(nextMs, nowMs + DELAYED_CHECK_MS)
  }

  /** Called when a record that makes these parents due now is appended. They may be published right behind it. */
  handleUnblocked(rowIds: readonly number[]): void {
    for (const rowId of rowIds) this.#unblocked.add(rowId)
    if (rowIds.length > 0) this.#releaseUnblocked()
  }

  /** Called when that record has committed. Those that are not published yet are due like any other message. */
  forgetUnblocked(rowIds: readonly number[]): void {
    for (const rowId of rowIds) this.#unblocked.delete(rowId)
  }

  /** Only saves time, so it yields to the messages that are due already, and to the rules for a full disk. */
  #releaseUnblocked(): void {
    const { state, delivery } = this.#context
    if (this.#isOver || this.#isReleasing || Number.isFinite(this.#spareBytes)) return
    if (this.#unblocked.size === 0 || state.delays.firstMs! <= delivery.nowMs) return
    const due = [
      ...this.#unblocked
        .values()
        .filter((rowId) => !this.#leaving.has(rowId))
        .take(DELAYED_AT_ONCE),
    ]
    const unread = due.filter((rowId) => this.#ahead.get(rowId) === undefined)
    if (unread.length > 0) this.#ahead.read(unread, true)
    else if (due.length > 0) this.#release(due)
  }

  /** Called when this broker is no longer the leader. */
  clear(): void {
    this.#isOver = true
    this.#ahead.clear()
    this.#leaving.clear()
    const message = 'another broker leads now; list the delayed messages to see whether this was done'
    for (const answer of [...this.#asked]) answer(new GomqError('OUTCOME_UNKNOWN', message))
  }

  /**
   * Reserves a waiting message that is about to be replaced. The message can no longer be released, cancelled or
   * rescheduled.
   * @returns a function to call when the replacement has committed
   */
  takeOut(offset: number): () => void {
    this.#leaving.add(offset)
    return () => this.#free([offset])
  }

  /**
   * Makes waiting messages due now. None may be {@link isLeaving leaving}, or a blocked job.
   * @returns the record that the caller must append, and a function to call when it has committed
   */
  hurry(offsets: readonly number[], nowMs: number): { readonly record: ControlRecord; handleCommitted(): void } {
    for (const offset of offsets) this.#leaving.add(offset)
    return {
      record: { kind: 'delays', due: offsets.flatMap((offset) => [offset, offset + 1, nowMs]) },
      handleCommitted: () => {
        for (const offset of offsets) this.#context.jobs.handleDue(offset)
        this.#free(offsets)
      },
    }
  }

  /** Drops these messages from those that were read ahead. */
  forgetRead(offsets: readonly number[]): void {
    for (const offset of offsets) this.#ahead.forget(offset)
  }

  /**
   * Whether a message waits at `atMs`. One that is due counts as delivered, however late its release is, so that a
   * backlog or an outage changes no outcome. Only while the disk is nearly full does it wait until its release: to
   * cancel it may be the way to get space.
   */
  isWaiting(offset: number, atMs: number): boolean {
    const dueMs = this.#context.state.delays.dueMsOf(offset)
    return dueMs !== undefined && (dueMs > atMs || Number.isFinite(this.#spareBytes))
  }

  /**
   * Whether a waiting message is being published, cancelled or rescheduled, or is damaged. If so, nothing else may be
   * done with it.
   */
  isLeaving(offset: number): boolean {
    return this.#leaving.has(offset)
  }

  /**
   * Called when publishes are refused because the disk is nearly full, and after each check of the disk from then on.
   * @param spareBytes  how many bytes of messages may be released until the next call; infinity: there is space
   *   again
   */
  handleDiskSpace(spareBytes: number): void {
    if (this.#spareBytes <= 0 && spareBytes > 0) this.#notBeforeMs = 0
    this.#spareBytes = spareBytes
  }

  /**
   * Answers LISTREQ for a topic below `$delayed/` with the messages that wait to be published to it.
   * @throws GomqError NOT_AUTHORIZED
   */
  list(connection: Connection, { requestId, group, from, countMax }: ListreqPacket): void {
    const { authorizer, send } = this.#context
    this.listWaiting(new Principal(authorizer, connection.identity), topicOfDelayed(group), from, countMax, (found) =>
      send(
        connection.id,
        found instanceof GomqError
          ? errorPacketOf(requestId, found)
          : { type: PacketType.LISTRESP, requestId, messages: found },
      ),
    )
  }

  /**
   * Lists the messages that wait to be published to a topic, from offset `from` on, for packets and for HTTP.
   * @throws GomqError NOT_AUTHORIZED  the user may not publish to the topic
   */
  listWaiting(
    principal: Principal,
    topic: string,
    from: number,
    countMax: number,
    then: (messages: ListedMessage[] | GomqError) => void,
  ): void {
    principal.publishes(topic)
    const { state } = this.#context
    const messages: ListedMessage[] = []
    const goOn = (at: number): void => {
      const end = state.delays.count === 0 ? at : this.#context.delivery.highWatermark
      if (at >= end || messages.length === countMax) return then(messages)
      this.#reads.read(
        at,
        READ_BYTES_MAX,
        [...new Set([topic, isOfQueue(topic) ? shortTopicOf(topic) : topic])].map(delayedTopicOf),
        (result) => {
          if ('error' in result)
            return (result.logStartOffset ?? 0) > at ? goOn(result.logStartOffset!) : then(GomqError.from(result.error))
          for (const batch of result.batches)
            for (let offset = Math.max(at, baseOffsetOf(batch)); offset < nextOffsetOf(batch); offset++) {
              const atMs = state.delays.dueMsOf(offset)
              if (atMs === undefined || messages.length === countMax || !this.#isFor(topic, offset, topicOf(batch)))
                continue
              const attributes = state.jobs.get(offset)?.attributes
              if (attributes !== undefined && !maySeeJob(principal, attributes)) continue
              const nobody = { clientId: null, remote: null, error: null }
              messages.push({ offset: offset as Offset, attempts: 0, atMs, ...nobody })
            }
          goOn(result.nextOffset)
        },
      )
    }
    goOn(Math.max(from, state.delays.firstOffset ?? 0))
  }

  /**
   * Handles RETRYREQ for a topic below `$delayed/`: publishes messages at once, or cancels them.
   * @throws GomqError NOT_AUTHORIZED
   */
  change(connection: Connection, packet: RetryreqPacket): void {
    const { requestId, group, isCancelled, offsets } = packet
    const answerOf = (result: number | GomqError) =>
      result instanceof GomqError
        ? errorPacketOf(requestId, result)
        : { type: PacketType.RETRYRESP, requestId, count: result }
    const topic = topicOfDelayed(group)
    this.#context.calls.once(connection, packet, answerOf, (reply) => {
      this.checkSettles(new Principal(this.#context.authorizer, connection.identity), topic, offsets, isCancelled)
      this.settle(topic, offsets, isCancelled, reply)
    })
  }

  /**
   * Checks the permission to {@link settle} messages. The permission to publish covers only the user's own jobs.
   * @throws GomqError NOT_AUTHORIZED
   */
  checkSettles(principal: Principal, topic: string, offsets: readonly number[], isCancelled: boolean): void {
    principal.publishes(topic)
    for (const offset of offsets) {
      const attributes = this.#context.jobs.at(offset)?.attributes
      if (attributes !== undefined && laneOf(attributes.topic) === laneOf(topic))
        checkChangesJob(principal, attributes, isCancelled ? 'cancel' : 'run')
    }
  }

  /**
   * Cancels messages that wait to be published to `topic`, or publishes them at once. A blocked job is published only
   * when its children have ended.
   * @param then  called when the change has committed, with the number of messages that were cancelled or published.
   *   Other messages in `offsets` do not {@link isWaiting wait} any more, or never existed.
   */
  settle(
    topic: string,
    offsets: readonly number[],
    isCancelled: boolean,
    then: Reply<number | GomqError>,
    nowMs: number = this.#context.delivery.nowMs,
  ): void {
    const answer = (result: number | GomqError) => {
      if (this.#asked.delete(answer)) then(result)
    }
    this.#asked.add(answer)
    const { delays } = this.#context.state
    const isBlocked = (offset: number) => this.#context.jobs.at(offset)?.stage === 'blocked'
    const waiting = [...new Set(offsets)].filter(
      (offset) => this.isWaiting(offset, nowMs) && !this.#leaving.has(offset) && (isCancelled || !isBlocked(offset)),
    )
    for (const offset of waiting) this.#leaving.add(offset)
    const release = () => this.#free(waiting)
    this.#reads.readEach(waiting, isDelayedTopic, Number.POSITIVE_INFINITY, topicOf, ({ kept, error }) => {
      // The topic may have been deleted during the read, and its messages removed.
      const isWaiting = (offset: number) =>
        delays.dueMsOf(offset) !== undefined &&
        !this.deletedTopics.has(topic, offset) &&
        (isCancelled || !this.#context.jobs.isWithdrawn(offset))
      const own = waiting.filter(
        (offset) => kept.has(offset) && this.#isFor(topic, offset, kept.get(offset)!) && isWaiting(offset),
      )
      if (error !== undefined || own.length === 0) {
        release()
        return answer(error ?? 0)
      }
      const { queue, delivery } = this.#context
      const dueMs = isCancelled ? 0 : delivery.nowMs
      const due = own.flatMap((offset) => [offset, offset + 1, dueMs])
      // The id of a cancelled message becomes free, so that another message with this id can be stored.
      const freed = isCancelled ? this.#context.state.dedupeIds.freeing(own) : []
      const cancel = { type: 'cancel', reason: 'notPublished', by: then.by } as const
      const ended = this.#context.jobs.stepDelayed(isCancelled ? own : [], () => cancel)
      const records = [{ kind: 'delays', due } as const, ...freed, ...ended.records, ...recordsOf(then, own.length)]
      queue.appendAtomic(ended.batches, records, delivery.nowMs, () => {
        ended.handleCommitted()
        release()
        answer(own.length)
      })
    })
  }

  /** Whether a message waits for this topic. The row of a job knows better than its batch. */
  #isFor(topic: string, offset: number, topicOfBatch: string): boolean {
    const { jobs } = this.#context
    const attributes = jobs.at(offset)?.attributes
    return (attributes ? jobs.topicInForce(attributes) : topicOfDelayed(topicOfBatch)) === topic
  }

  #updatedAt(offset: number): DueMessage['updated'] {
    const { jobs } = this.#context.state
    if (!jobs.updates.places.has(offset)) return undefined
    const job = jobs.get(offset)!
    return {
      source: jobs.updates.sourceOf(offset),
      topic: shortTopicOf(job.attributes.topic),
      ttlMs: jobs.ttlMsOf(job),
    }
  }

  /** The time to live of such a parent begins only when it is published after a retry. */
  #doomedAt(offset: number): DueMessage['updated'] {
    const { jobs } = this.#context.state
    const job = jobs.get(offset)
    if (job?.detail !== DOOMED) return undefined
    return { source: jobs.updates.sourceOf(offset), topic: doomedTopicOf(job.attributes), ttlMs: 0 }
  }

  /** Ends the reservation of messages. Those that still wait can be released, cancelled or rescheduled again. */
  #free(offsets: readonly number[]): void {
    for (const offset of offsets) {
      this.#leaving.delete(offset)
      if (this.#context.state.delays.dueMsOf(offset) === undefined) this.#ahead.forget(offset)
    }
    this.#notBeforeMs = 0
  }

  /** Publishes as many of these messages, in order, as fit into one atomic unit. All of them are already read. */
  #release(due: readonly number[]): void {
    const { queue, options, delivery, jobs } = this.#context
    const { nowMs } = delivery
    const offsets: number[] = []
    const messages: DueMessage[] = []
    const counted = new Set<Uint8Array>()
    let bytes = 0
    for (const offset of due) {
      const batch = this.#ahead.get(offset) ?? undefined
      if (batch !== undefined && !counted.has(batch)) bytes += inflatedBatchBytesOf(batch)
      if (bytes > Math.min(DELAYED_BYTES_AT_ONCE, this.#spareBytes) && offsets.length > 0) break
      offsets.push(offset)
      this.#leaving.add(offset)
      const updated = this.#updatedAt(offset)
      if (batch === undefined || this.deletedTopics.has(updated?.topic ?? topicOfDelayed(topicOf(batch)), offset))
        continue
      if (jobs.isWithdrawn(offset)) continue
      counted.add(batch)
      messages.push({ offset, batch: this.#readable?.of(batch) ?? batch, updated: this.#doomedAt(offset) ?? updated })
    }
    this.#isReleasing = true
    const batches = releasedBatches(messages, options.crc32)
    const retained = new Set<string>()
    for (const { batch, topic, source } of batches) {
      this.#spareBytes -= batch.byteLength
      if (source !== undefined) this.#publisherRecorder.signAs(batch, source, nowMs)
      // An earlier release has promised to retain the message, under its own limit.
      if (source !== undefined && this.#context.state.inheritance.hasOffset(baseOffsetOf(source))) continue
      if (attributesOf(batch) & Attribute.RETAIN && !this.#publishHandler.fitsRetainedLimit(batch, topic, retained))
        clearRetain(batch, options.crc32)
    }
    // The published messages come last, in the order of their copies, so that `endOfWaitIn` can find each copy.
    const published = new Set(messages.map(({ offset }) => offset))
    const record = endOfWait([...offsets.filter((offset) => !published.has(offset)), ...published])
    const moved = jobs.stepDelayed([...published], (i) => ({ type: 'publish', offset: queue.logEndOffset + i }))
    queue.appendAtomic(batches, [record, ...moved.records], nowMs, () => {
      moved.handleCommitted()
      this.#free(offsets)
      this.#isReleasing = false
      // More messages may be due, and the next tick may come only a tenth of a second later.
      this.handleTick(delivery.nowMs)
    })
    for (const { batch, topic } of batches)
      this.#context.liveTopics.handlePublished(batch, topic, this.#publisherRecorder.keyOf(batch) ?? '', nowMs)
  }
}

/** Whether the name in a LISTREQ or RETRYREQ stands for the delayed messages of a topic, and not for a group. */
export function isDelayedTopic(group: string): boolean {
  return group.startsWith(DELAYED_PREFIX)
}
