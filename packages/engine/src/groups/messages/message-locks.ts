import { baseOffsetOf, nextOffsetOf, topicOf } from '@gomq/protocol'
import { filterRanges, offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import type { Admission, KeyHolder } from '../../job-table/job-port.js'
import { KEYS_READ_BYTES_MAX } from '../../limits.js'
import { hasKeys, keyAt, type MessageKey, orderNameOf } from '../../records/message-key.js'
import type { Group } from '../../state/groups/groups.js'
import { KeyBacklogs } from '../backlogs/key-backlogs.js'
import type { Attempts } from '../failures/attempts.js'
import type { TopicBatch } from '../group-reads.js'
import { KeyOrder } from './key-order.js'
import { KeyReadAhead } from './key-read-ahead.js'
import type { ReadyQueue, ReadyQueuePort } from './ready-queue.js'
import { RepeatedKeys } from './repeated-keys.js'
import { UnknownKeys } from './unknown-keys.js'

/** What {@link MessageLocks} needs from the group. */
export interface MessageLocksPort
  extends Pick<ReadyQueuePort, 'reads' | 'settings' | 'topics' | 'hasUnfinished' | 'jobs'> {
  readonly group: Group
  readonly ready: ReadyQueue
  readonly attempts: Attempts
  readonly readable: ReadableBatches | undefined
  /** An earlier leader may have dispatched the messages below this offset; 0: there was none. */
  readonly inheritedEnd: number
  /** Whether so many messages are unfinished that keys should get backlogs, and the log can hold these. */
  isCrowded(parkedRanges: number): boolean
  /** Called for a message that has left the backlog of its key. */
  handleReleased(offset: number): void
  /** Called when more messages are ready. */
  wake(): void
  /** Dispatches at the end of this step, so that the next messages leave in one write with the answers. */
  dispatchLater(): void
}

/**
 * Keeps apart the messages of a group that must not run together. A message that is in work, which means that a worker
 * has it, holds three locks: its key, a slot of its tenant's limit, and its job's `unique` name. It frees them when its
 * run ends, the key sometimes later ({@link holdKeysUntilStored}). But it stays in the _queue_ of its key, the
 * unfinished messages with that key, until it is done or dead, or waits for children. A message that finds its key or
 * name taken is _parked_ here, and goes back to the ready queue when its turn has come. One whose tenant has no slot
 * does not get this far: it waits in the ready queue's `tenantQueues`.
 *
 * A job that suspends with `exclusive` keeps its key and its name although it is not in work. Only its _flow_ may use
 * them meanwhile: the job and its descendants.
 *
 * Example: the job "order" has suspended with `exclusive`. It keeps the key "ann" and the name "checkout". Its children
 * "pay" and "ship" came after the unrelated jobs 11 and 12. Messages are named by their offsets.
 *
 *     offset  job       key   name       what happens
 *     10      order     ann   checkout   is suspended, and so in no key queue
 *     11      stranger  ann              waits for "order", which keeps its key
 *     12      namesake  bob   checkout   is the first of the key "bob", but waits for the name
 *     13      pay       ann              passes 11, because it is of the flow
 *     14      ship      bob              passes 12. Otherwise it would wait for 12, 12 for "order", and "order" for it
 *     15      stranger  bob              waits behind 12
 *
 * Three methods tell an operator why a message waits:
 *
 *     keyHolderOf   which suspended job keeps my key?                 for 11: "order"; for 13 and 15: none
 *     lenderOf      which message lets a flow pass, but not me?       for 15: 12; for 14: none
 *     blockerOf     which earlier message is the first of my key?     for 15: 12; for 12: none
 *
 * A new message passes three gates on its way to a worker:
 *
 *     divert        A group keeps only so many unfinished messages in memory: its _window_. When that is crowded, the
 *                   later messages of a stuck key go into the key's _backlog_. They are not parked, and in no key queue.
 *                   They are read from the log again, one at a time, whenever the key is free.
 *     admitByKey    The message joins the queue of its key, and is parked unless it is the first.
 *     admitByJob    The job is parked if its name is taken, or if it waits for a child.
 *
 * Other terms of this file:
 *
 *     position          The index of a message in its batch. Its offset is the batch's base offset plus its position.
 *     ranges            A flat list [from, to, from, to, ...] of positions or offsets. Each `to` is excluded.
 *     order name        The text that stands for a key. Messages with the same one keep their order. With tenants, it
 *                       also has the tenant, except in the key queues of a queue, whose keys hold over all tenants.
 *     progress record   An entry in the log that says which messages of the group have finished. The group _takes_ one
 *                       when it collects its changes for a write, and it has _committed_ when that write is stored.
 *     unread            Keys are known only in memory. So a new leader reads the unfinished messages again, to rebuild
 *                       the key queues. Until then they are unread, and nothing is dispatched.
 */
export class MessageLocks {
  readonly #port: MessageLocksPort
  /** Keeps the `unique` names, and parks the jobs that wait for a name or a child. */
  readonly #admission: Admission
  readonly #repeated: RepeatedKeys
  /** Reads parked messages from the log shortly before their turn. */
  readonly #ahead: KeyReadAhead
  /** Undefined: the group does not keep the order of keys. */
  #keys: { readonly order: KeyOrder; readonly unknown: UnknownKeys; readonly backlogs: KeyBacklogs } | undefined
  /** For each pending progress record and for the next one, the functions that free the keys which wait for it. */
  readonly #keyReleases: (() => void)[][] = [[]]

  constructor(port: MessageLocksPort) {
    this.#port = port
    this.#repeated = new RepeatedKeys(port.inheritedEnd)
    this.#ahead = new KeyReadAhead(port.reads)
    this.#admission = port.jobs.admission((offset) => {
      this.#handleUnparked(offset)
      port.wake()
    })
  }

  /**
   * Puts new messages into the backlog of their key, if it has one, so that a stuck key does not fill the window.
   * @returns the positions of the other messages
   */
  divert({ batch, topic }: TopicBatch, positions: number[]): number[] {
    if (this.#keys === undefined || !this.#mayKeepOrder(batch, positions)) return positions
    return this.#keys.backlogs.divert(this.#port.topics().levelOf(topic), batch, positions)
  }

  /** Gives messages the turns of their keys, or parks them. @returns the positions of those that pass */
  admitByKey(batch: Uint8Array, positions: number[]): number[] {
    if (this.#keys === undefined || !this.#mayKeepOrder(batch, positions)) return positions
    this.#ahead.handleBatch(batch)
    return this.#keys.order.admit(batch, positions)
  }

  /**
   * Like {@link admitByKey}, but parks the jobs that wait for their name or their children. A `parked` job stays the
   * first of its key. A `yielding` one is parked too, but leaves the key queue, because it is a parent whose children
   * may be behind it.
   * @param base  the base offset of the batch
   * @param onRefused  gets a message that must not be dispatched
   */
  admitByJob(base: number, positions: number[], onRefused: (offset: number) => void): number[] {
    if (positions.length === 0 || this.#admission.admitsAll(base + positions[0]!, base + positions.at(-1)!))
      return positions
    return filterRanges(positions, (position) => {
      const [offset, admission] = [base + position, this.#admission.admit(base + position)]
      if (admission === 'refused') onRefused(offset)
      if (admission === 'parked') this.#keepTurn(offset)
      if (admission === 'yielding') this.forget(offset, offset + 1)
      return admission === 'admitted'
    })
  }

  /** Whether no message of the batch can be parked or refused. */
  admitsAll(batch: Uint8Array): boolean {
    return !this.isOrdered && this.#admission.admitsAll(baseOffsetOf(batch), nextOffsetOf(batch))
  }

  /** Takes the locks for a message that is already in work, as after a change of the leader. */
  enter(offset: number): void {
    this.#keys?.order.start(offset, offset + 1)
    this.#port.ready.tenantQueues?.inWork.start(offset, offset + 1)
    this.#admission.start(offset)
  }

  /** Frees the locks of the messages in [from, to), which are not finished. They need not have been in work. */
  leave(from: number, to: number): void {
    this.#leaveTenantAndName(from, to)
    this.#keys?.order.stop(from, to)
  }

  /** Like {@link leave}, and the messages leave the queues of their keys, too. */
  forget(from: number, to: number): void {
    this.#leaveTenantAndName(from, to)
    if (this.#keys === undefined) return
    this.#keys.unknown.finish(from, to)
    for (let offset = from; offset < to; offset++) this.#keys.order.finish(offset)
  }

  /** Takes out a message before its turn. @returns whether it was parked */
  unpark(offset: number): boolean {
    return this.#admission.unpark(offset) || (this.#keys?.order.unpark(offset) ?? false)
  }

  /** The messages that are parked for their key. They may be unparked meanwhile. */
  parked(): Iterable<number> {
    return this.#keys?.order.parkedOffsets() ?? []
  }

  /**
   * Lets {@link readKeys} put the messages in [from, to) into their key queues, before a later message is dispatched.
   */
  lineUp(from: number, to: number): void {
    this.#keys?.unknown.unread.add(from, to)
  }

  /** The key of an unfinished message, as an order name; undefined: it has none, or is unread. */
  keyOf(offset: number): string | undefined {
    return this.#keys?.order.keyOf(offset)
  }

  /** Called when a key has another exclusive job, or none. @param offsets  the messages that may now pass the others */
  reviewKey(key: string, offsets: readonly number[]): void {
    this.#keys?.order.review(key, offsets)
    this.#keys?.backlogs.pull(key, offsets)
  }

  /**
   * The id of the suspended job that keeps the key of the message at `offset`; undefined: there is none, or the message
   * is of its flow.
   * @param sameKeyOffset  serves only to look up the key, which is known only for messages in a key queue. Pass
   *   `offset` again, or
   *                for a message that is in no key queue yet, another one with its key
   */
  keyHolderOf(offset: number, sameKeyOffset: number): number | undefined {
    const key = this.keyOf(sameKeyOffset)
    const holder = key === undefined ? undefined : this.#port.jobs.holderOfKey(key)
    return holder?.allows(offset) ? undefined : holder?.rowId
  }

  /**
   * The first message in the queue of a key _lends_ its turn while it waits for the name of a suspended job: the flow
   * of that job may pass it, and all other messages wait behind it. Ask only if {@link keyHolderOf} gives no job.
   * @param sameKeyOffset  as in {@link keyHolderOf}
   * @returns that first message, if the message at `offset` must wait behind it for this reason
   */
  lenderOf(offset: number, sameKeyOffset: number): number | undefined {
    const key = this.keyOf(sameKeyOffset)
    if (key === undefined) return undefined
    const flow = this.#flowWithKey(key)
    const isShutOut = flow !== undefined && !flow.allows(offset)
    return isShutOut ? this.#keys!.order.firstOf(key) : undefined
  }

  /** Whether a job waits for another one that has its `unique` name, or for a child that runs again, or for neither. */
  otherJobOf(offset: number): 'name' | 'child' | undefined {
    return this.#admission.otherJobOf(offset)
  }

  /** Whether a message must run again to keep the order of its key after a crash: see {@link RepeatedKeys}. */
  mustRepeat(offset: number): boolean {
    return this.#repeated.mustRepeat(offset, (at) => this.keyOf(at))
  }

  /** Whether messages wait for earlier ones with their key. */
  get isOrdered(): boolean {
    return this.#keys !== undefined
  }

  /** Whether keys wait for the next progress record: see {@link holdKeysUntilStored}. */
  get holdsKeys(): boolean {
    return this.#keyReleases.at(-1)!.length > 0
  }

  /**
   * The first message in the queue of a message's key, if that is an earlier one; undefined also if it is not known.
   */
  blockerOf(topic: string, key: MessageKey, offset: number): number | undefined {
    const orderName = this.#keys && orderNameOf(this.#port.settings(), topic, key)
    const first = orderName === undefined ? undefined : this.#keys!.order.firstOf(this.#withoutTenant(orderName))
    return first !== undefined && first < offset ? first : undefined
  }

  /** The keys with messages that wait for an earlier one, each with their number and the first of them. */
  *behindKeys(): Generator<[orderName: string, count: number, first: number]> {
    if (this.#keys === undefined) return
    yield* this.#keys.order.parked()
    for (const { kind, name, count, from } of this.#port.ready.backlogs.table.values())
      if (kind === 'key') yield [name, count, from]
  }

  /**
   * For each key queue of several messages, its first one and the ranges of all. Then the same for each backlog.
   * @param of  only the key queues of these messages
   */
  *keyQueues(of?: readonly number[]): ReturnType<KeyOrder['keyQueues']> {
    if (this.#keys === undefined) return
    yield* this.#keys.order.keyQueues(of)
    for (const { kind, name, queue } of this.#port.ready.backlogs.table.values()) {
      const firstOfKey = kind === 'key' ? this.#keys.order.firstOf(this.#withoutTenant(name)) : undefined
      if (firstOfKey !== undefined) yield [firstOfKey, queue.toArray()]
    }
  }

  /**
   * The oldest known message that waits for another with its key; infinite if there is none.
   * @param isWanted  tells by its first message whether a key queue counts; by default each does
   */
  firstBehindKey(isWanted?: (firstOfKey: number) => boolean): number {
    let oldest = Number.POSITIVE_INFINITY
    for (const [firstOfKey, ranges] of this.keyQueues()) {
      if (isWanted?.(firstOfKey) === false) continue
      const [first, second] = offsetsOf(ranges)
      oldest = Math.min(oldest, (first === firstOfKey ? second : first) ?? oldest)
    }
    return oldest
  }

  /** Whether {@link readKeys} has yet to find the key of an unfinished message. */
  isUnread(offset: number): boolean {
    return this.#keys?.unknown.unread.has(offset) ?? false
  }

  /** Whether an unfinished message has a key that keeps its order, or is not read yet. */
  mayHaveKey(offset: number): boolean {
    return this.isUnread(offset) || this.keyOf(offset) !== undefined
  }

  /** Whether all three locks are known to be free for a message that no worker holds. */
  hasSlotFor(offset: number): boolean {
    if (this.#keys?.unknown.unread.min !== undefined || this.#keys?.order.isKeyInWork(offset)) return false
    return this.otherJobOf(offset) !== 'name' && (this.#port.ready.tenantQueues?.hasSlotFor(offset) ?? true)
  }

  /**
   * Reads the next portion of the unread messages, and puts them into their key queues. After the keys, it reads the
   * tenants of the messages in work. Call it until it returns true, which means that all are known.
   */
  readKeys(): boolean {
    if (this.#keys?.unknown.unread.min === undefined) return this.#port.ready.tenantQueues?.inWork.read() ?? true
    const { order, unknown } = this.#keys
    // Tells the read which messages in the log are this group's.
    const own = {
      wants: (topic: string) => this.#port.hasUnfinished(topic),
      isKnown: (offset: number) => this.#port.attempts.has(offset),
    }
    // A message that turns out not to be the first of its key leaves the ready queue.
    const park = (offset: number) => this.#port.ready.removeAgain(offset, offset + 1).length > 0
    this.#port.reads.readAgain(unknown.unread, KEYS_READ_BYTES_MAX, own, (found) => {
      for (const { batch, positions } of found) {
        const readable = this.#port.readable?.of(batch) ?? batch
        for (const index of offsetsOf(positions)) order.learn(readable, index, park)
      }
    })
    return false
  }

  /**
   * Keeps the next messages with the keys of these messages, which are in work, parked until the returned function is
   * called.
   */
  holdKeys(ranges: readonly number[]): () => void {
    const order = this.#keys?.order
    const release = order?.hold(offsetsOf(ranges))
    return () => {
      // If `setOrder` has replaced the order meanwhile, the keys are free already.
      if (order === this.#keys?.order) release?.()
    }
  }

  /**
   * Holds the keys of messages that have just ended until the next progress record has committed. Otherwise message 2
   * of a key could start while the end of message 1 is not stored, and after a crash 1 would run again, later than 2.
   */
  holdKeysUntilStored(ranges: readonly number[]): void {
    if (this.#keys?.order.isEmpty === false) this.#keyReleases.at(-1)!.push(this.holdKeys(ranges))
  }

  /** Must be called for each progress record that is taken. */
  handleRecordTaken(): void {
    this.#keyReleases.push([])
  }

  /** Must be called when a progress record has committed. */
  handleWritten(): void {
    for (const release of this.#keyReleases.shift()!) {
      release()
      this.#port.dispatchLater()
    }
  }

  /** Called when a read has changed the backlog of a key. */
  handleBacklogFilled(name: string): void {
    this.#keys?.backlogs.handleFree(this.#withoutTenant(name))
  }

  /** Takes the next message of each free key out of its backlog. @returns whether any key was free */
  releaseBacklogs(): boolean {
    return this.#keys?.backlogs.release() ?? false
  }

  /**
   * Drops all key queues, and begins new ones if the settings ask for an order. Called when this broker becomes the
   * leader, and when its settings change. The new key queues get the messages that the last committed progress record
   * lists as unfinished. That record may be out of date, so `unlisted` and `finished` correct it. All parameters are
   * ranges.
   * @param held      the messages that workers hold. An earlier order knows itself which messages are in work
   * @param unlisted  those of the `held` messages that the record does not list
   * @param finished  the messages that it still lists, although they have ended
   * @returns work that must end before anything is dispatched. Each step takes one message
   */
  setOrder(held: readonly number[], unlisted: readonly number[], finished: readonly number[]): Generator<void>[] {
    const { ready, jobs, attempts, group, isCrowded, handleReleased } = this.#port
    const settings = this.#port.settings()
    const inWork = this.#keys?.order.inWork ?? held
    const steps = this.#keys === undefined ? [] : [this.#unparkAll(this.#keys.order)]
    this.#keys = undefined
    if (settings.orderBy === 'none') return steps
    // The order name of a message, with its tenant. Backlogs use this one.
    const nameAt = (batch: Uint8Array, index: number) => {
      const key = keyAt(batch, index)
      const isTenantFromTopic = typeof settings.tenants?.by === 'object'
      const needsTopic = key === null ? settings.orderBy === 'keyOrTopic' : isTenantFromTopic
      const topic = needsTopic ? jobs.topicAt(baseOffsetOf(batch) + index, topicOf(batch)) : ''
      return orderNameOf(settings, topic, key)
    }
    // Key queues use this one. A queue's key holds over all tenants, so there it has no tenant.
    const lineNameAt: typeof nameAt = this.#isQueue
      ? (batch, index) => orderNameOf({}, '', keyAt(batch, index))
      : nameAt
    const holderOf = (key: string) => this.#flowWithKey(key)
    const order = new KeyOrder({
      holderOf,
      handleNewHolder: (key) => this.#lendKey(key, order.firstOf(key)!),
      nameAt: lineNameAt,
      handleAdmitted: (name, offset) => this.#repeated.handleDispatched(name, offset),
      handleUnparked: (offset, keyQueue) => {
        this.#handleUnparked(offset)
        this.#ahead.handleTurn(keyQueue, order.keyCount)
      },
      handleFree: (name) => backlogs.handleFree(name),
    })
    const backlogs: KeyBacklogs = new KeyBacklogs({
      backlogs: ready.backlogs,
      reader: ready.reader,
      order,
      ahead: this.#ahead,
      nameAt,
      holderOf,
      isUnfinished: (offset) => group.open.has(offset) || attempts.has(offset),
      isCrowded,
      handleReleased,
      keyOf: (name) => this.#withoutTenant(name),
    })
    const unknown = new UnknownKeys()
    for (const [from, to] of pairsOf(inWork)) order.start(from, to)
    for (const [from, to] of pairsOf(unlisted)) unknown.unread.add(from, to)
    for (const [from, to] of pairsOf(finished)) unknown.finish(from, to)
    this.#keys = { order, backlogs, unknown }
    // A dying message has used up its attempts, and only waits for its dead letter to be stored. It joins no key queue.
    return [...steps, unknown.load(group, (offset) => attempts.waitOf(offset)?.reason === 'dying')]
  }

  /**
   * Returns a message to the ready queue, which must read it from the log again. New messages may pass it meanwhile,
   * unless its job has suspended before: such a job keeps its place.
   */
  #handleUnparked(offset: number): void {
    const { ready, jobs } = this.#port
    if (jobs.hasSuspended(offset)) ready.addReleased(offset, offset + 1)
    else ready.addAgain(offset, offset + 1)
  }

  /** For a job that {@link admitByJob} has parked. It frees its locks, but stays the first of its key. */
  #keepTurn(offset: number): void {
    this.leave(offset, offset + 1)
    const key = this.keyOf(offset)
    if (key !== undefined) this.#lendKey(key, offset)
  }

  /** If the first message of a key waits for the name of a suspended job, lets the flow of that job pass it. */
  #lendKey(key: string, offset: number): void {
    const holder = this.#admission.nameHolderOf(offset)
    if (holder !== undefined) this.reviewKey(key, holder.allowed())
  }

  /**
   * The suspended job whose flow alone may use a key now. It either keeps the key itself, or keeps the name for which
   * the first message of the key waits. In the example it is "order", for both "ann" and "bob".
   */
  #flowWithKey(key: string): KeyHolder | undefined {
    const first = this.#keys?.order.firstOf(key)
    return this.#port.jobs.holderOfKey(key) ?? (first === undefined ? undefined : this.#admission.nameHolderOf(first))
  }

  #mayKeepOrder(batch: Uint8Array, positions: readonly number[]): boolean {
    return this.#port.settings().orderBy === 'keyOrTopic' || hasKeys(batch, positions)
  }

  *#unparkAll(order: KeyOrder): Generator<void> {
    for (const ranges of order.end())
      for (const [from, to] of pairsOf(ranges)) yield this.#port.ready.addAgain(from, to)
  }

  #leaveTenantAndName(from: number, to: number): void {
    this.#port.ready.tenantQueues?.inWork.stop(from, to)
    this.#admission.stop(from, to)
  }

  /** Turns the order name of a backlog into that of its key queue, because a queue's key holds over all tenants. */
  #withoutTenant(orderName: string): string {
    return this.#isQueue && this.#port.settings().tenants ? orderName.slice(orderName.indexOf('/') + 1) : orderName
  }

  /** False: it is a group that reads topics. */
  get #isQueue(): boolean {
    return this.#port.jobs.rules.ownsMessages
  }
}
