import { baseOffsetOf, OffsetRanges } from '@gomq/protocol'
import { countOf, filterRanges, offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import type { KeyHolder } from '../../job-table/job-port.js'

/** Number of offsets in a page, and so the most keys that the search for a parked message checks. */
const PAGE_OFFSETS = 256

/** What a {@link KeyOrder} needs from the group. */
export interface KeyOrderPort {
  /** The key of a record as a string; undefined: it has none. @param batch  not compressed */
  nameAt(batch: Uint8Array, index: number): string | undefined
  /** Undefined: no suspended job keeps the key. */
  holderOf(key: string): KeyHolder | undefined
  /** Called when {@link holderOf} has started to give another job. */
  handleNewHolder(key: string): void
  /** Called for each message with a key that {@link KeyOrder.admit} lets through. */
  handleAdmitted(key: string, offset: number): void
  /** Gets a parked message whose turn has come. It must be passed to {@link KeyOrder.admit} again. */
  handleUnparked(offset: number, keyQueue: OffsetRanges): void
  /** Called when the last unfinished message of a key is finished. */
  handleFree(key: string): void
}

/** The unfinished messages of one key that the group has read. */
interface KeyQueue {
  readonly key: string
  readonly offsets: OffsetRanges
  /**
   * How many of them are in work, plus the holds on the key. Several are in work only if they were dispatched before
   * the group kept an order.
   */
  inWork: number
  /** While a suspended job keeps the key: the messages that may use it, and perhaps some that no longer do. */
  allowed?: OffsetRanges
  /** The row of that job, when the next turn was last looked for. */
  holder?: number | undefined
}

/**
 * Lets a message through only if it is the first unfinished one of its key, and no message of its key is in work. The
 * others are _parked_ here until that is so. Messages without a key are never parked.
 *
 *     admit a1 b2 a3 -> a1 b2      finish a1 -> a3
 *
 * While a suspended job keeps a key, only the messages of that job and its descendants count for this order.
 */
export class KeyOrder {
  readonly #queues = new Map<string, KeyQueue>()
  /** The queue of each message that is not parked. Parked messages may be millions, so they have no entry. */
  readonly #unparked = new Map<number, KeyQueue>()
  /** By page of offsets, the queues that have parked a message there, until they have no message in that page. */
  readonly #pages = new Map<number, Set<KeyQueue>>()
  /** Includes messages without a key, and those whose key is not read yet. */
  readonly #inWork = new ScatteredOffsets()
  readonly #port: KeyOrderPort
  #rangeCount = 0

  constructor(port: KeyOrderPort) {
    this.#port = port
  }

  /** Whether no message with a key is unfinished. */
  get isEmpty(): boolean {
    return this.#queues.size === 0
  }

  /** Number of keys with an unfinished message. */
  get keyCount(): number {
    return this.#queues.size
  }

  /**
   * Number of ranges behind the first range of each key. The ranges of different keys may touch now, but each can be
   * left alone when the other keys have finished.
   */
  get parkedRanges(): number {
    return this.#rangeCount - this.#queues.size
  }

  /** Whether a message of the key is unfinished. */
  has(key: string): boolean {
    return this.#queues.has(key)
  }

  /** The first unfinished message of a key; undefined: it has none. */
  firstOf(key: string): number | undefined {
    return this.#queues.get(key)?.offsets.min
  }

  /** The key of an unfinished message; undefined: it has none. */
  keyOf(offset: number): string | undefined {
    return this.#queueOf(offset)?.key
  }

  /** Whether a message with the key of this one is in work. */
  isKeyInWork(offset: number): boolean {
    return (this.#queueOf(offset)?.inWork ?? 0) > 0
  }

  /** Adds a message that has left the backlog of its key. It must be passed to {@link admit}. */
  addFirst(key: string, offset: number): void {
    const queue = this.#enqueue(key, offset)!
    this.#unparked.set(offset, queue)
    this.#firstOf(queue, [offset])
  }

  /** The keys with parked messages, each with their number and the first one. */
  *parked(): Generator<[key: string, count: number, first: number]> {
    const unparked = new Map<KeyQueue, number>()
    for (const queue of this.#unparked.values()) unparked.set(queue, (unparked.get(queue) ?? 0) + 1)
    for (const queue of this.#queues.values()) {
      const ranges = queue.offsets.toArray()
      for (const first of offsetsOf(ranges)) {
        if (this.#unparked.has(first)) continue
        yield [queue.key, countOf(ranges) - (unparked.get(queue) ?? 0), first]
        break
      }
    }
  }

  /**
   * For each key with several messages: the one that has the turn, and all of them as half-open ranges.
   * @param of  only the keys of these messages
   */
  *keyQueues(of?: readonly number[]): Generator<[holder: number, ranges: readonly number[]]> {
    const queues = of ? new Set(of.flatMap((offset) => this.#queueOf(offset) ?? [])) : this.#queues.values()
    let running: Map<KeyQueue | undefined, number> | undefined
    for (const queue of queues) {
      const { min } = queue.offsets
      if (min === undefined || queue.offsets.firstFrom(min + 1) === undefined) continue
      running ??= new Map(Array.from(offsetsOf(this.inWork), (offset) => [this.#unparked.get(offset), offset]))
      yield [running.get(queue) ?? this.#firstOf(queue) ?? min, queue.offsets.toArray()]
    }
  }

  /** The messages in work, as half-open ranges. */
  get inWork(): number[] {
    return this.#inWork.toArray()
  }

  /**
   * Lets through the messages whose turn it is, and parks the others. Those that pass are in work.
   * @param batch   not compressed
   * @param ranges  half-open ranges of record positions
   * @returns the messages that may be dispatched now, also as ranges
   */
  admit(batch: Uint8Array, ranges: readonly number[]): number[] {
    const base = baseOffsetOf(batch)
    return filterRanges(ranges, (index) => {
      const offset = base + index
      const queue = this.#enqueue(this.#port.nameAt(batch, index), offset)
      if (queue === undefined) return true
      if (this.#firstOf(queue, [offset]) !== offset || queue.inWork > 0) {
        this.#park(offset, queue)
        // The message may have lost its turn on the way here.
        if (queue.allowed !== undefined) this.#advance(queue)
        return false
      }
      this.#unparked.set(offset, queue)
      this.start(offset, offset + 1)
      this.#port.handleAdmitted(queue.key, offset)
      return true
    })
  }

  /**
   * Adds a message that was unfinished before this order began. Must be called in the order of the offsets.
   * @param park  called if an earlier message has the same key. Returns whether the message is to be parked, because it
   *   waits for nothing else
   */
  learn(batch: Uint8Array, index: number, park: (offset: number) => boolean): void {
    const offset = baseOffsetOf(batch) + index
    const queue = this.#enqueue(this.#port.nameAt(batch, index), offset)
    if (queue === undefined || this.#unparked.has(offset)) return
    const first = this.#firstOf(queue, [offset])
    if (this.#inWork.has(offset)) queue.inWork++
    else if (first !== offset && park(offset)) return this.#park(offset, queue)
    this.#unparked.set(offset, queue)
  }

  /** The messages in [from, to), which are not parked, are in work. Other messages of their keys wait. */
  start(from: number, to: number): void {
    for (let offset = from; offset < to && this.#unparked.size > 0; offset++) {
      const queue = this.#unparked.get(offset)
      if (queue !== undefined && !this.#inWork.has(offset)) queue.inWork++
    }
    this.#inWork.add(from, to)
  }

  /** The messages in [from, to) are no longer in work, and are not finished. */
  stop(from: number, to: number): void {
    const stopped = this.#inWork.within(from, to)
    if (stopped.length === 0) return
    this.#inWork.remove(from, to)
    for (const offset of offsetsOf(stopped)) {
      const queue = this.#unparked.get(offset)
      if (queue === undefined) continue
      queue.inWork--
      this.#advance(queue)
    }
  }

  /** A message that is not parked is done or dead. */
  finish(offset: number): void {
    const queue = this.#unparked.get(offset)
    this.#unparked.delete(offset)
    if (queue !== undefined && this.#inWork.has(offset)) queue.inWork--
    this.#inWork.remove(offset, offset + 1)
    if (queue === undefined) return
    this.#rangeCount -= queue.offsets.count
    queue.offsets.remove(offset, offset + 1)
    this.#rangeCount += queue.offsets.count
    if (this.#pages.size > 0) this.#leavePage(pageOf(offset), queue)
    this.#advance(queue)
  }

  /**
   * Keeps other messages with the keys of these messages parked, even if these are finished.
   * @returns a function that ends the hold
   */
  hold(offsets: Iterable<number>): () => void {
    const queues = [...offsets].flatMap((offset) => this.#unparked.get(offset) ?? [])
    for (const queue of queues) queue.inWork++
    return () => {
      for (const queue of queues) {
        queue.inWork--
        this.#advance(queue)
      }
    }
  }

  /** Must be called when the job that keeps a key, or its flow, has changed. @param offsets  may use the key now */
  review(key: string, offsets: readonly number[]): void {
    const queue = this.#queues.get(key)
    if (queue === undefined) return
    this.#firstOf(queue, offsets)
    this.#advance(queue)
  }

  /** Takes out a parked message before its turn. @returns whether the message was parked */
  unpark(offset: number): boolean {
    const queue = this.#unparked.has(offset) ? undefined : this.#queueOf(offset)
    if (queue !== undefined) this.#unparked.set(offset, queue)
    return queue !== undefined
  }

  /** All parked messages. The order may change meanwhile. */
  *parkedOffsets(): Generator<number> {
    for (const queue of this.#queues.values())
      for (const offset of offsetsOf(queue.offsets.toArray()))
        if (!this.#unparked.has(offset) && queue.offsets.has(offset)) yield offset
  }

  /** Takes out the parked messages of each key, as half-open ranges. The order cannot be used afterwards. */
  *end(): Generator<readonly number[]> {
    for (const [offset, { offsets }] of this.#unparked) offsets.remove(offset, offset + 1)
    for (const { offsets } of this.#queues.values()) yield offsets.toArray()
  }

  #queueOf(offset: number): KeyQueue | undefined {
    const unparked = this.#unparked.get(offset)
    if (unparked !== undefined) return unparked
    for (const queue of this.#pages.get(pageOf(offset)) ?? []) if (queue.offsets.has(offset)) return queue
    return undefined
  }

  #park(offset: number, queue: KeyQueue): void {
    this.#unparked.delete(offset)
    if (!this.#pages.get(pageOf(offset))?.add(queue)) this.#pages.set(pageOf(offset), new Set([queue]))
  }

  #leavePage(page: number, queue: KeyQueue): void {
    const next = queue.offsets.firstFrom(page * PAGE_OFFSETS)
    if (next !== undefined && pageOf(next) === page) return
    const queues = this.#pages.get(page)
    if (queues?.delete(queue) && queues.size === 0) this.#pages.delete(page)
  }

  #enqueue(key: string | undefined, offset: number): KeyQueue | undefined {
    if (key === undefined) return undefined
    let queue = this.#queues.get(key)
    if (queue === undefined) this.#queues.set(key, (queue = { key, offsets: new OffsetRanges(), inWork: 0 }))
    this.#rangeCount -= queue.offsets.count
    queue.offsets.add(offset, offset + 1)
    this.#rangeCount += queue.offsets.count
    return queue
  }

  /**
   * The message that has the next turn; undefined: all wait for a suspended job.
   * @param candidates  messages that such a job may allow, and that this order does not know as allowed yet
   */
  #firstOf(queue: KeyQueue, candidates: readonly number[] = []): number | undefined {
    const holder = this.#port.holderOf(queue.key)
    if (holder === undefined) return queue.offsets.min
    const allowed = (queue.allowed ??= new OffsetRanges())
    const isAllowed = (offset: number) => queue.offsets.has(offset) && holder.allows(offset)
    for (const offset of candidates) if (isAllowed(offset)) allowed.add(offset, offset + 1)
    while (allowed.min !== undefined && !isAllowed(allowed.min)) allowed.remove(allowed.min, allowed.min + 1)
    return allowed.min
  }

  #noteHolder(queue: KeyQueue): void {
    const last = queue.holder
    queue.holder = this.#port.holderOf(queue.key)?.rowId
    if (queue.holder !== undefined && queue.holder !== last) this.#port.handleNewHolder(queue.key)
  }

  #advance(queue: KeyQueue): void {
    if (queue.inWork > 0) return
    if (queue.offsets.isEmpty) {
      this.#queues.delete(queue.key)
      return this.#port.handleFree(queue.key)
    }
    if (queue.allowed !== undefined) this.#noteHolder(queue)
    const first = this.#firstOf(queue)
    if (first === undefined || this.#unparked.has(first)) return
    this.#unparked.set(first, queue)
    this.#port.handleUnparked(first, queue.offsets)
  }
}

function pageOf(offset: number): number {
  return Math.floor(offset / PAGE_OFFSETS)
}
