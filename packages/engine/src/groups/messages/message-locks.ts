import { baseOffsetOf, nextOffsetOf, topicOf } from '@gomq/protocol'
import { filterRanges, offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import { KEYS_READ_BYTES_MAX } from '../../limits.js'
import type { Group } from '../../state/groups/groups.js'
import { KeyBacklogs } from '../backlogs/key-backlogs.js'
import type { Attempts } from '../failures/attempts.js'
import type { TopicBatch } from '../group-reads.js'
import type { Admission, KeyHolder } from '../job-port.js'
import { KeyOrder } from './key-order.js'
import { KeyReadAhead } from './key-read-ahead.js'
import { hasKeys, keyAt, type MessageKey, orderNameOf } from './message-key.js'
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
  /** An earlier leader may have handed out the messages below this offset; 0: there was none. */
  readonly inheritedEnd: number
  /** Whether so many messages are unfinished that keys should get backlogs, and the log can hold these. */
  isCrowded(parkedRanges: number): boolean
  /** Called for a message that has left the backlog of its key. */
  handleReleased(offset: number): void
  /** Called when more messages are ready. */
  wake(): void
  /** Hands out at the end of this step, so that the next messages leave in one write with the answers. */
  handOutLater(): void
}

/**
 * What a message blocks. In work it takes three locks: the turn of its key, one of its tenant's limit, and its job's
 * `unique` name. It leaves them together, but stays in the line of its key until it is done or dead. A message that
 * finds a lock taken is _parked_ here, and goes back to the ready queue when its turn has come.
 */
export class MessageLocks {
  readonly #port: MessageLocksPort
  readonly #admission: Admission
  readonly #repeated: RepeatedKeys
  readonly #ahead: KeyReadAhead
  /** Undefined: the group does not keep the order of keys. */
  #keys: { readonly order: KeyOrder; readonly unknown: UnknownKeys; readonly backlogs: KeyBacklogs } | undefined
  /** For each pending record and for the next one, the functions that free the keys which wait for it. */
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
   * Puts those new messages into the backlogs of their keys that belong there.
   * @param positions  half-open ranges of record positions
   * @returns the others
   */
  divert({ batch, topic }: TopicBatch, positions: number[]): number[] {
    if (this.#keys === undefined || !this.#mayKeepOrder(batch, positions)) return positions
    return this.#keys.backlogs.divert(this.#port.topics().levelOf(topic), batch, positions)
  }

  /** Gives messages the turns of their keys, or parks them. @returns the record positions of those that pass */
  admitByKey(batch: Uint8Array, positions: number[]): number[] {
    if (this.#keys === undefined || !this.#mayKeepOrder(batch, positions)) return positions
    this.#ahead.handleBatch(batch)
    return this.#keys.order.admit(batch, positions)
  }

  /**
   * Like {@link admitByKey}, for what the rows of jobs demand. A job that is parked stays the first of its key.
   * @param onRefused  gets a message that must not be handed out
   */
  admitByJob(base: number, positions: number[], onRefused: (offset: number) => void): number[] {
    if (positions.length === 0 || this.#admission.admitsAll(base + positions[0]!, base + positions.at(-1)!))
      return positions
    return filterRanges(positions, (position) => {
      const [offset, verdict] = [base + position, this.#admission.admit(base + position)]
      if (verdict === 'refused') onRefused(offset)
      if (verdict === 'parked') this.#keepTurn(offset)
      if (verdict === 'yielding') this.forget(offset, offset + 1)
      return verdict === 'admitted'
    })
  }

  /** Whether no message of the batch can be parked or refused. */
  admitsAll(batch: Uint8Array): boolean {
    return !this.isOrdered && this.#admission.admitsAll(baseOffsetOf(batch), nextOffsetOf(batch))
  }

  /** Gives a message its locks that is in work, and was not handed out here. */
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

  /** Like {@link leave}, and the messages leave the lines of their keys, too. */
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

  /** Lets {@link readKeys} put the messages in [from, to) into their lines, before a later message is handed out. */
  lineUp(from: number, to: number): void {
    this.#keys?.unknown.unread.add(from, to)
  }

  /** The order name of an unfinished message; undefined: it has no key, or that is not read yet. */
  keyOf(offset: number): string | undefined {
    return this.#keys?.order.keyOf(offset)
  }

  /** See `MessagesOfGroup.reviewKey`. */
  reviewKey(key: string, offsets: readonly number[]): void {
    this.#keys?.order.review(key, offsets)
    this.#keys?.backlogs.pull(key, offsets)
  }

  /**
   * The row of the suspended job that keeps a message from using its key; undefined: there is none.
   * @param inLine  an unfinished message with the same key
   */
  keyHolderOf(offset: number, inLine: number): number | undefined {
    const key = this.keyOf(inLine)
    const holder = key === undefined ? undefined : this.#port.jobs.holderOfKey(key)
    return holder?.allows(offset) ? undefined : holder?.key
  }

  /**
   * The first message of a key, if it waits for the name of a suspended job, and `offset` is not of that job's flow.
   * @param inLine  an unfinished message with the same key
   */
  lenderOf(offset: number, inLine: number): number | undefined {
    const key = this.keyOf(inLine)
    return key === undefined || this.#holderOf(key)?.allows(offset) !== false
      ? undefined
      : this.#keys!.order.firstOf(key)
  }

  /** See {@link Admission.otherJobOf}. */
  otherJobOf(offset: number): 'name' | 'child' | undefined {
    return this.#admission.otherJobOf(offset)
  }

  /** See {@link RepeatedKeys.mustRepeat}. */
  mustRepeat(offset: number): boolean {
    return this.#repeated.mustRepeat(offset, (at) => this.keyOf(at))
  }

  /** Whether messages wait for earlier ones with their key. */
  get isOrdered(): boolean {
    return this.#keys !== undefined
  }

  /** Whether keys wait for the next record. */
  get holdsKeys(): boolean {
    return this.#keyReleases.at(-1)!.length > 0
  }

  /** The earlier message with the same key for which a message waits; undefined: there is none, or it is not known. */
  blockerOf(topic: string, key: MessageKey, offset: number): number | undefined {
    const name = this.#keys && orderNameOf(this.#port.settings(), topic, key)
    const first = name === undefined ? undefined : this.#keys!.order.firstOf(this.#keyOf(name))
    return first !== undefined && first < offset ? first : undefined
  }

  /** The keys with messages that wait for an earlier one, each with their number and the first of them. */
  *behindKeys(): Generator<[orderName: string, count: number, first: number]> {
    if (this.#keys === undefined) return
    yield* this.#keys.order.parked()
    for (const { kind, name, count, from } of this.#port.ready.backlogs.table.values())
      if (kind === 'key') yield [name, count, from]
  }

  /** {@link KeyOrder.lines}, and the same for the known messages in the backlogs of keys. */
  *keyLines(of?: readonly number[]): ReturnType<KeyOrder['lines']> {
    if (this.#keys === undefined) return
    yield* this.#keys.order.lines(of)
    for (const { kind, name, queue } of this.#port.ready.backlogs.table.values()) {
      const holder = kind === 'key' ? this.#keys.order.firstOf(this.#keyOf(name)) : undefined
      if (holder !== undefined) yield [holder, queue.toArray()]
    }
  }

  /**
   * The oldest known message that waits for another with its key; infinite if there is none.
   * @param isWanted  gets the message that has the key; by default each counts
   */
  firstBehindKey(isWanted?: (holder: number) => boolean): number {
    let oldest = Number.POSITIVE_INFINITY
    for (const [holder, ranges] of this.keyLines()) {
      if (isWanted?.(holder) === false) continue
      const [first, second] = offsetsOf(ranges)
      oldest = Math.min(oldest, (first === holder ? second : first) ?? oldest)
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

  /** Whether it is known that the key and name of a free message are free, and that its tenant is below its limit. */
  hasSlotFor(offset: number): boolean {
    if (this.#keys?.unknown.unread.min !== undefined || this.#keys?.order.isKeyInWork(offset)) return false
    return this.otherJobOf(offset) !== 'name' && (this.#port.ready.tenantQueues?.hasSlotFor(offset) ?? true)
  }

  /**
   * Reads the keys of the messages that were unfinished when the order of keys began, and the tenants of those in work.
   * @returns whether all are known
   */
  readKeys(): boolean {
    if (this.#keys?.unknown.unread.min === undefined) return this.#port.ready.tenantQueues?.inWork.read() ?? true
    const { order, unknown } = this.#keys
    const own = {
      wants: (topic: string) => this.#port.hasUnfinished(topic),
      isKnown: (offset: number) => this.#port.attempts.has(offset),
    }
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
      if (order === this.#keys?.order) release?.()
    }
  }

  /**
   * Holds the keys of messages that end until the next record has committed. If the next message of a key
   * began earlier, a crash could repeat this one after it.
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
      this.#port.handOutLater()
    }
  }

  /** Called when a read has changed the backlog of a key. */
  handleBacklogFilled(name: string): void {
    this.#keys?.backlogs.handleFree(this.#keyOf(name))
  }

  /** See {@link KeyBacklogs.release}. */
  releaseBacklogs(): boolean {
    return this.#keys?.backlogs.release() ?? false
  }

  /**
   * Ends the order of keys, and begins a new one if the settings ask for it. All parameters are half-open ranges.
   * @param unlisted  those of the `held` messages that the log does not list as unfinished
   * @param finished  the messages that it still lists, although they have ended
   * @returns work that must end before anything is handed out. Each step takes one message
   */
  setOrder(held: readonly number[], unlisted: readonly number[], finished: readonly number[]): Generator<void>[] {
    const { ready, jobs, attempts, group, isCrowded, handleReleased } = this.#port
    const settings = this.#port.settings()
    const inWork = this.#keys?.order.inWork ?? held
    const steps = this.#keys === undefined ? [] : [this.#unparkAll(this.#keys.order)]
    this.#keys = undefined
    if (settings.orderBy === 'none') return steps
    const nameAt = (batch: Uint8Array, index: number) => {
      const key = keyAt(batch, index)
      const needsTopic = key === null ? settings.orderBy === 'keyOrTopic' : typeof settings.tenants?.by === 'object'
      const topic = needsTopic ? jobs.topicAt(baseOffsetOf(batch) + index, topicOf(batch)) : ''
      return orderNameOf(settings, topic, key)
    }
    const holderOf = (key: string) => this.#holderOf(key)
    const order = new KeyOrder({
      holderOf,
      handleNewHolder: (key) => this.#lendKey(key, order.firstOf(key)!),
      nameAt: jobs.rules.ownsMessages ? (batch, index) => orderNameOf({}, '', keyAt(batch, index)) : nameAt,
      handleAdmitted: (name, offset) => this.#repeated.handleHandedOut(name, offset),
      handleUnparked: (offset, line) => {
        this.#handleUnparked(offset)
        this.#ahead.handleTurn(line, order.keyCount)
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
      keyOf: (name) => this.#keyOf(name),
    })
    const unknown = new UnknownKeys()
    for (const [from, to] of pairsOf(inWork)) order.start(from, to)
    for (const [from, to] of pairsOf(unlisted)) unknown.unread.add(from, to)
    for (const [from, to] of pairsOf(finished)) unknown.finish(from, to)
    this.#keys = { order, backlogs, unknown }
    return [...steps, unknown.load(group, (offset) => attempts.waitOf(offset)?.reason === 'dying')]
  }

  /** New messages may pass this one while it is read again, unless its job has suspended, and so keeps its place. */
  #handleUnparked(offset: number): void {
    const { ready, jobs } = this.#port
    if (jobs.hasSuspended(offset)) ready.addGivenBack(offset, offset + 1)
    else ready.addAgain(offset, offset + 1)
  }

  /** For a message that its job's row has parked. It stays the first of its key. */
  #keepTurn(offset: number): void {
    this.leave(offset, offset + 1)
    const key = this.keyOf(offset)
    if (key !== undefined) this.#lendKey(key, offset)
  }

  /** If a message waits for the name of a suspended job, tells its key which messages that job's flow has. */
  #lendKey(key: string, offset: number): void {
    const holder = this.#admission.nameHolderOf(offset)
    if (holder !== undefined) this.reviewKey(key, holder.allowed())
  }

  /**
   * The suspended job whose flow alone may use a key. That is also the job for whose name the key's first message
   * waits: otherwise that message would hold up children of the job, and so wait for ever.
   */
  #holderOf(key: string): KeyHolder | undefined {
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

  /** The key for an {@link orderNameOf order name}. In a queue it holds over all tenants. */
  #keyOf(name: string): string {
    return this.#port.jobs.rules.ownsMessages && this.#port.settings().tenants
      ? name.slice(name.indexOf('/') + 1)
      : name
  }
}
