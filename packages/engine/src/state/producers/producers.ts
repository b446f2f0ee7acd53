import {
  appendTimeMsOf,
  baseOffsetOf,
  baseTimestampMsOf,
  firstSequenceOf,
  GomqError,
  NO_OFFSET,
  type Offset,
  producerEpochOf,
  producerIdOf,
  recordCountOf,
} from '@gomq/protocol'
import { PRODUCER_IDLE_MS } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { Inheritance } from '../inheritance.js'
import { PublishedWills } from '../sessions/published-wills.js'
import type { StateRows } from '../state-rows.js'
import { UsageByUser } from '../usage-by-user.js'
import { ProducerWindow } from './producer-window.js'

/**
 * Producer epoch of batches that a user publishes with an idempotency key. Their producer id is computed from the key,
 * so another client could guess it. But clients cannot publish with this epoch, so a client's producer with the same id
 * is a separate producer.
 */
export const KEY_PRODUCER_EPOCH = 0xffff

/** Whether the batch was published with an idempotency key of a user. */
export function isOfKey(batch: Uint8Array): boolean {
  return producerEpochOf(batch) === KEY_PRODUCER_EPOCH && producerIdOf(batch) !== 0
}

/** Producer epoch of stored wills. Each will has a producer of its own. Clients cannot publish with this epoch. */
export const WILL_PRODUCER_EPOCH = 0xfffe

/** Whether clients may not publish the batch, because only the broker may use its producer's epoch. */
export function hasReservedEpoch(batch: Uint8Array): boolean {
  return producerEpochOf(batch) >= WILL_PRODUCER_EPOCH && producerIdOf(batch) !== 0
}

function isOfWill(batch: Uint8Array): boolean {
  return producerEpochOf(batch) === WILL_PRODUCER_EPOCH
}

/** The number under which the producer of a batch is stored; negative for an idempotency key. 0: there is none. */
export function producerOf(batch: Uint8Array): number {
  return isOfKey(batch) ? -producerIdOf(batch) : producerIdOf(batch)
}

/** Idempotency keys have a table of their own, so that they take no capacity from the producers of clients. */
export type ProducerTable = 'producers' | 'keys'

interface Producer {
  /**
   * In the log, a key without a user looks like a client's first batch. So after a start, such a client
   * counts as a key until it publishes again, unless the log has named it.
   */
  table: ProducerTable
  /** For whom it counts. */
  user: string | null
  epoch: number
  /** Sequence of the next new record, modulo 2^32. */
  nextSequence: number
  /** Never empty. */
  window: ProducerWindow
  lastSeenMs: number
}

/** Control record that forgets producers which have been idle for a long time. */
export interface ForgetProducers {
  readonly kind: 'forgetProducers'
  readonly producerIds: readonly number[]
}

const RECORDS: RecordFormats<ForgetProducers> = {
  forgetProducers: {
    type: 5,
    toBody: ({ producerIds }) => [producerIds],
    fromBody: ([producerIds]) => ({ kind: 'forgetProducers', producerIds }),
  },
}

/** Whether a batch of an idempotent producer is new. */
export type SequenceCheck =
  | { readonly kind: 'new' }
  /**
   * The batch was already stored. It has committed when the high watermark has reached `endOffset`. NO_OFFSET: its
   * offset is no longer remembered.
   */
  | { readonly kind: 'duplicate'; readonly baseOffset: Offset; readonly endOffset: number }

/**
 * The last batches of all producers, both committed and pending, which decide whether a batch is new. After the log was
 * truncated, the caller must call {@link truncate}.
 */
export class Producers implements Feature {
  readonly records: RecordFormats<ForgetProducers> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 21,
      formerKinds: [1, 11],
      entries: (highWatermark) => this.entries(highWatermark),
      restore: (rows) => this.restore(rows),
    },
  ]
  readonly #producers = new Map<number, Producer>()
  /** The latest time, by the leader's clock, at which a forgotten producer had published. 0: none was forgotten. */
  #forgottenSeenMs = 0
  /**
   * Wills are stored apart from other producers: devices that connect and disconnect leave many wills, which would
   * otherwise use up the limit of producers.
   */
  readonly #wills = new PublishedWills()
  /** The entries that count towards the limit of each table. */
  readonly held: Readonly<Record<ProducerTable, UsageByUser>> = {
    producers: new UsageByUser(),
    keys: new UsageByUser(),
  }
  /** The others, which have not published since an earlier release stored them. */
  readonly inherited: Readonly<Record<ProducerTable, UsageByUser>> = {
    producers: new UsageByUser(),
    keys: new UsageByUser(),
  }
  readonly #usage = [...Object.values(this.held), ...Object.values(this.inherited)]
  readonly #inheritance: Inheritance
  readonly #ownerOf: (id: number) => string | undefined

  constructor(
    inheritance: Inheritance = new Inheritance(),
    ownerOf: (id: number) => string | undefined = () => undefined,
  ) {
    this.#inheritance = inheritance
    this.#ownerOf = ownerOf
  }

  /** The memory for the windows, beyond the first batch of each. */
  get extraBytes(): number {
    return this.#usage.reduce((sum, { extraBytes }) => sum + extraBytes, 0)
  }

  get count(): number {
    return this.#producers.size
  }

  /**
   * Decides whether a batch may be appended.
   * @throws GomqError PRODUCER_FENCED, OUT_OF_SEQUENCE, OUTCOME_UNKNOWN
   */
  judge(batch: Uint8Array): SequenceCheck {
    const id = producerOf(batch)
    if (id === 0) return { kind: 'new' }
    if (isOfWill(batch)) {
      const offset = this.#wills.offsetOf(id)
      if (offset === undefined) return { kind: 'new' }
      return { kind: 'duplicate', baseOffset: offset as Offset, endOffset: offset + 1 }
    }
    const epoch = producerEpochOf(batch)
    const first = firstSequenceOf(batch)
    const producer = this.#producers.get(id)
    if (producer === undefined) {
      if (first === 0) return { kind: 'new' }
      throw new GomqError(
        'OUTCOME_UNKNOWN',
        `the broker does not know producer ${id} any more, and its batch begins with sequence ${first}; the broker cannot tell whether the batch was stored; connect as a new producer`,
      )
    }
    if (epoch < producer.epoch) {
      throw new GomqError(
        'PRODUCER_FENCED',
        `producer ${id} publishes with epoch ${epoch} and epoch ${producer.epoch} is active; stop the older one`,
      )
    }
    if (epoch > producer.epoch) {
      if (first === 0) return { kind: 'new' }
      throw new GomqError(
        'OUT_OF_SEQUENCE',
        `the first batch of epoch ${epoch} of producer ${id} begins with sequence ${first}; expected 0`,
      )
    }
    if (first === producer.nextSequence) return { kind: 'new' }
    const behind = (producer.nextSequence - first) >>> 0
    if (behind >= 0x8000_0000) {
      throw new GomqError(
        'OUT_OF_SEQUENCE',
        `producer ${id} sent sequence ${first}; expected ${producer.nextSequence}; the batch before it was refused or never came`,
      )
    }
    const count = recordCountOf(batch)
    if (count > behind) {
      throw new GomqError(
        'OUT_OF_SEQUENCE',
        `producer ${id} sent ${count} records from sequence ${first}, and the first ${behind} were sent before; send a batch again as it was`,
      )
    }
    const { window } = producer
    const baseOffset = window.offsetOf(first, count)
    if (baseOffset !== undefined) return { kind: 'duplicate', baseOffset, endOffset: baseOffset + count }
    // The batch is older than the window, or was split in another way than before.
    const age = (window.firstSequence(0) - first) >>> 0
    const isOlder = age >= count && age < 0x8000_0000
    const endOffset = isOlder ? window.baseOffset(0) : window.endOffset(-1)
    return { kind: 'duplicate', baseOffset: NO_OFFSET, endOffset }
  }

  /**
   * Records a batch that is in the log. Batches that are already known are ignored.
   * @param highWatermark  everything below has committed; pending batches do not count towards the size of the window
   * @param table  of its producer, if the caller knows it
   */
  applyBatch(batch: Uint8Array, highWatermark: number = Number.POSITIVE_INFINITY, table?: ProducerTable): void {
    const id = producerOf(batch)
    if (id === 0) return
    if (isOfWill(batch)) return this.#wills.apply(batch)
    const baseOffset = baseOffsetOf(batch)
    const count = recordCountOf(batch)
    const epoch = producerEpochOf(batch)
    let producer = this.#producers.get(id)
    if (producer === undefined) {
      const user = this.#ownerOf(id) ?? null
      producer = {
        table: 'keys',
        user,
        epoch,
        nextSequence: 0,
        window: new ProducerWindow(),
        lastSeenMs: 0,
      }
      this.#add(id, producer)
    }
    if (producer.window.length > 0 && baseOffset < producer.window.endOffset(-1)) return
    const [before, bytesBefore] = [this.#usageOf(producer), extraBytesOf(producer)]
    if (epoch !== producer.epoch) {
      producer.epoch = epoch
      producer.window = new ProducerWindow()
    }
    producer.nextSequence = (firstSequenceOf(batch) + count) >>> 0
    producer.window.push(firstSequenceOf(batch), baseOffset, baseOffset + count)
    producer.window.trim(highWatermark)
    producer.lastSeenMs = appendTimeMsOf(batch)
    producer.table = table ?? tableOf(id, producer)
    if (before === this.#usageOf(producer) && bytesBefore === extraBytesOf(producer)) return
    before.add(producer.user, -1, -bytesBefore)
    this.#count(producer, 1)
  }

  /** Called when the log names the user of a producer. */
  handleOwner(id: number, user: string): void {
    const producer = this.#producers.get(id)
    if (producer === undefined) return
    this.#count(producer, -1)
    producer.user = user
    producer.table = tableOf(id, producer)
    this.#count(producer, 1)
  }

  /** Called when the log names the client of a producer, which is therefore no key. */
  handleClient(id: number): void {
    const producer = this.#producers.get(id)
    if (producer?.table !== 'keys') return
    this.#count(producer, -1)
    producer.table = 'producers'
    this.#count(producer, 1)
  }

  handleInheritance(): void {
    for (const holdings of this.#usage) holdings.clear()
    for (const producer of this.#producers.values()) this.#count(producer, 1)
  }

  /** Producers that have been idle for 7 days. */
  idle(nowMs: number): number[] {
    const idle: number[] = []
    for (const [id, producer] of this.#producers) if (nowMs - producer.lastSeenMs > PRODUCER_IDLE_MS) idle.push(id)
    return idle
  }

  /** Whether the producer of the batch is not known. */
  isUnknown(batch: Uint8Array): boolean {
    const id = producerOf(batch)
    return id !== 0 && !this.#producers.has(id)
  }

  /**
   * Whether the batch may already be stored, although its producer is now forgotten. True if the producer is unknown,
   * and the client created the batch at a time when forgotten producers still published. The client's clock may be
   * ahead, by up to half the time since a forgotten producer last published.
   *
   *     forgotten: last seen at 10:00         now 18:00        created before 14:00: may be stored
   */
  mayBeForgotten(batch: Uint8Array, nowMs: number): boolean {
    if (this.#forgottenSeenMs === 0 || !this.isUnknown(batch)) return false
    return baseTimestampMsOf(batch) < (this.#forgottenSeenMs + nowMs) / 2
  }

  /**
   * The `count` producers that have been idle for longest. Leaves out those that have published after `seenMs` or have
   * pending batches.
   * @param among  only the producers that count in one of these
   */
  longestIdle(
    count: number,
    seenMs: number,
    highWatermark: number,
    among: readonly UsageByUser[] = this.#usage,
  ): number[] {
    const idle: number[] = []
    const offsets: number[] = []
    for (const [id, producer] of this.#producers) {
      if (producer.lastSeenMs > seenMs || producer.window.endOffset(-1) > highWatermark) continue
      if (!among.includes(this.#usageOf(producer))) continue
      idle.push(id)
      offsets.push(producer.window.endOffset(-1))
    }
    const end = new Float64Array(offsets).sort()[count] ?? Number.POSITIVE_INFINITY
    return idle.filter((_, i) => offsets[i]! < end)
  }

  /** Removes the batches from `toOffset` on, after the log was truncated there. */
  truncate(toOffset: number): void {
    this.#wills.truncate(toOffset)
    for (const [id, producer] of this.#producers) {
      const { window } = producer
      if (window.endOffset(-1) <= toOffset) continue
      window.truncate(toOffset)
      if (window.length === 0) this.#delete(id)
      else producer.nextSequence = window.nextSequence
    }
  }

  /** Applies the control record at `offset`: forgets the producers that have published nothing since then. */
  apply(record: ForgetProducers, offset: number): void {
    if (record.kind !== 'forgetProducers') return
    for (const id of record.producerIds) {
      const producer = this.#producers.get(id)
      if (producer === undefined || producer.window.endOffset(-1) > offset) continue
      this.#forgottenSeenMs = Math.max(this.#forgottenSeenMs, producer.lastSeenMs)
      this.#delete(id)
    }
  }

  /**
   * All producers as rows for a snapshot. Reads the state while it is iterated. `#forgottenSeenMs` comes last, as
   * producer 0, so that it includes the producers that were forgotten meanwhile.
   */
  *entries(highWatermark: number): Generator<unknown[]> {
    for (const [id, producer] of this.#producers) {
      const numbers = producer.window.committed(highWatermark)
      if (numbers.length === 0) continue
      const [firstSequence, baseOffset, endOffset] = numbers.slice(-3) as [number, number, number]
      const nextSequence = (firstSequence + endOffset - baseOffset) >>> 0
      yield [id, producer.epoch, nextSequence, producer.lastSeenMs, baseOffset, numbers]
    }
    for (const [id, offset] of this.#wills.entries(highWatermark))
      yield [id, WILL_PRODUCER_EPOCH, 1, 0, offset, [0, offset, offset + 1]]
    if (this.#forgottenSeenMs > 0) yield [0, 0, 0, this.#forgottenSeenMs, 0, []]
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const id = rows.number()
    const epoch = rows.number()
    const nextSequence = rows.number()
    const lastSeenMs = rows.number()
    const lastOffset = rows.number()
    const length = rows.number() / 3
    const window = new ProducerWindow(length)
    for (let i = 0; i < length; i++) window.push(rows.number(), rows.number(), rows.number())
    if (id === 0) this.#forgottenSeenMs = Math.max(this.#forgottenSeenMs, lastSeenMs)
    else if (epoch === WILL_PRODUCER_EPOCH) this.#wills.add(id, lastOffset)
    else {
      const user = this.#ownerOf(id) ?? null
      const table = tableOf(id, { user, epoch, window })
      this.#add(id, { table, user, epoch, nextSequence, window, lastSeenMs })
    }
  }

  #add(id: number, producer: Producer): void {
    this.#delete(id)
    this.#producers.set(id, producer)
    this.#count(producer, 1)
  }

  #delete(id: number): void {
    const producer = this.#producers.get(id)
    if (producer !== undefined) this.#count(producer, -1)
    this.#producers.delete(id)
  }

  #count(producer: Producer, by: 1 | -1): void {
    this.#usageOf(producer).add(producer.user, by, by * extraBytesOf(producer))
  }

  #usageOf({ table, lastSeenMs }: Producer): UsageByUser {
    return (this.#inheritance.hasTime(lastSeenMs) ? this.inherited : this.held)[table]
  }
}

function tableOf(id: number, { user, epoch, window }: Pick<Producer, 'user' | 'epoch' | 'window'>): ProducerTable {
  return id < 0 || (user === null && epoch === 0 && window.length === 1) ? 'keys' : 'producers'
}

const SMALLEST_WINDOW_BYTES = new ProducerWindow().bytes

function extraBytesOf({ window }: Producer): number {
  return window.bytes - SMALLEST_WINDOW_BYTES
}
