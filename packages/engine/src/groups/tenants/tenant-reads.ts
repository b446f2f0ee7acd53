import { baseOffsetOf, isHole, nextOffsetOf, type OffsetRanges, recordCountOf } from '@gomq/protocol'
import { TENANT_READ_BYTES_MAX, TENANT_READS_MAX } from '../../limits.js'
import type { BacklogReaderPort } from '../backlogs/backlog-reader.js'
import type { Backlogs } from '../backlogs/backlogs.js'
import type { TopicBatch } from '../group-reads.js'
import { RecordBuffer, type RecordBuffers } from './record-buffer.js'
import { firstOf, type TenantQueue, type TenantScheduler } from './tenant-scheduler.js'

/** Reads grow while at least this part of the records that they return is needed, and shrink otherwise. */
const DENSE_SHARE = 1 / 16

/** Up to this many records for each tenant, finding the last of them costs less than remembering it. */
const SHALLOW_MAX = 32

/** What {@link TenantReads} needs from the group. */
export interface TenantReadsPort extends Pick<BacklogReaderPort, 'reads' | 'open' | 'topics'> {
  readonly buffers: RecordBuffers
  /** Most bytes of one read. */
  readBytesMax(): number
}

/** The messages that wait for their turn. */
interface Queues {
  readonly tenants: TenantScheduler
  readonly table: Backlogs['table']
  /** The queue of each redelivery. */
  readonly again: ReadonlyMap<number, TenantQueue>
  tenantAt(batch: TopicBatch, index: number): string
  /** Removes the first messages of the queue, which are no longer in the log up to `to`. */
  dropMissing(queue: TenantQueue, to: number): void
}

/** A read of the batches of messages whose turn it is. */
interface Lookup {
  readonly from: number
  /** An estimate. */
  readonly to: number
  readonly queues: TenantQueue[]
  readonly hasAllTopics: boolean
}

/** Reads the messages of tenants when their turn comes, and keeps those whose turn comes soon. */
export class TenantReads {
  readonly buffer: RecordBuffer
  readonly #port: TenantReadsPort
  readonly #queues: Queues
  readonly #lookups = new Set<Lookup>()
  /** Queues that wait for a read, and have a slot kept for them. */
  readonly waiting: Set<TenantQueue> = new Set()
  /** Queues whose first redelivery was not in the group's topics. It may have one that the group no longer has. */
  readonly #needAllTopics = new WeakSet<TenantQueue>()
  /** As in the last read. It tells what a pending read probably covers, so that no other read is started for that. */
  #bytesPerOffset = 256
  #readBytes = TENANT_READ_BYTES_MAX
  /** Set when all reads are in use, until all have ended. Otherwise each would let only a few messages out. */
  #waitsForReads = false

  constructor(port: TenantReadsPort, queues: Queues) {
    this.buffer = new RecordBuffer(port.buffers)
    this.#port = port
    this.#queues = queues
  }

  /** Whether a message of the level has its turn as soon as it is read. */
  isReading(level: number): boolean {
    if (this.waiting.size > 0) for (const queue of this.waiting) if (queue.lane.level === level) return true
    return false
  }

  /** Whether a level must get no turn until reads have ended. */
  holdsUp(level: number): boolean {
    // The group forgets its reads when it changes, and a read may fail.
    for (const lookup of this.#lookups) if (!this.#port.reads.isPending(lookup)) this.#endLookup(lookup)
    this.#waitsForReads &&= this.#lookups.size > 0
    return this.#waitsForReads && this.isReading(level)
  }

  /** Called when no more slots can be kept for reads. */
  handleNoPlace(): void {
    this.#waitsForReads = this.waiting.size >= TENANT_READS_MAX
  }

  /**
   * Keeps the records in [from, to) of these batches that have their turn soon.
   * @param awaited  offsets to keep in any case. The tenant of a removed job is not known any more
   * @returns their number
   */
  handleBatches(batches: readonly TopicBatch[], from: number, to: number, awaited?: ReadonlySet<number>): number {
    this.buffer.evictOldest()
    let count = 0
    for (const { batch, topic } of batches) {
      const needed = this.#neededIn(batch, topic, from, to, awaited)
      if (needed.length > 0) this.buffer.add(this.#port.open(batch), topic, needed)
      count += needed.length
    }
    return count
  }

  /** Reads the first message of a queue, and those of others that follow it. */
  lookUp(queue: TenantQueue, from: number): void {
    this.waiting.add(queue)
    const hasAllTopics = this.#needAllTopics.delete(queue)
    for (const pending of this.#lookups)
      if (from >= pending.from && from < pending.to && (pending.hasAllTopics || !hasAllTopics))
        return void pending.queues.push(queue)
    const planned = this.#readBytes
    let bytesMax = planned
    // It ends where a pending read begins, or both would return the same batches.
    for (const pending of this.#lookups)
      if (pending.from > from) bytesMax = Math.min(bytesMax, (pending.from - from) * this.#bytesPerOffset)
    const lookup = { from, to: from + bytesMax / this.#bytesPerOffset, queues: [queue], hasAllTopics }
    this.#lookups.add(lookup)
    const wants = (topic: string) => (hasAllTopics ? topic !== '' : this.#port.topics().levelOf(topic) >= 0)
    this.#port.reads.read(lookup, from, bytesMax, wants, (batches, nextOffset) => {
      const bytes = batches.reduce((sum, { batch }) => sum + batch.byteLength, 0)
      if (bytes > 0) this.#bytesPerOffset = Math.ceil(Math.min(bytes, bytesMax) / (nextOffset - from))
      const firsts = lookup.queues.flatMap((waiting) => this.#firstPresent(waiting, batches, lookup, nextOffset) ?? [])
      const records = batches.reduce((sum, { batch }) => sum + recordCountOf(batch), 0)
      const isDense = this.handleBatches(batches, 0, nextOffset, new Set(firsts)) >= DENSE_SHARE * records
      const next = isDense ? Math.min(2 * planned, this.#port.readBytesMax()) : planned / 2
      this.#readBytes = Math.max(TENANT_READ_BYTES_MAX, Math.floor(next))
      this.#endLookup(lookup)
    })
  }

  /** The records of a batch that are not buffered, and are among the next ones of their tenants. */
  #neededIn(batch: Uint8Array, topic: string, from: number, to: number, awaited?: ReadonlySet<number>): number[] {
    const { table, again, tenantAt } = this.#queues
    const base = baseOffsetOf(batch)
    const count = recordCountOf(batch)
    const level = this.#port.topics().levelOf(topic)
    if (level < 0 && again.size === 0) return []
    const depth = this.buffer.depthFor(table.sizeOf('tenant'), batch)
    const ends = new Map<OffsetRanges, number>()
    const endOf = (queue: OffsetRanges) =>
      depth <= SHALLOW_MAX ? queue.after(depth) : (ends.get(queue) ?? ends.set(queue, queue.after(depth)).get(queue)!)
    const found = { batch, topic }
    const isNear = (offset: number) => {
      if (isHole(batch, offset - base)) return false
      const redeliveries = again.get(offset)?.again
      if (redeliveries !== undefined) return offset < endOf(redeliveries)
      const backlog = table.get(level, 'tenant', tenantAt(found, offset - base))
      if (backlog === undefined || offset < backlog.from || offset >= backlog.readTo) return false
      return backlog.count <= depth || offset < endOf(backlog.queue)
    }
    const needed: number[] = []
    for (let offset = Math.max(base, from); offset < Math.min(base + count, to); offset++)
      if (this.buffer.find(offset) === undefined && (awaited?.has(offset) || isNear(offset))) needed.push(offset - base)
    return needed
  }

  /** Drops the first messages of a queue that a lookup has not found below `to`. @returns the offset of the next */
  #firstPresent(queue: TenantQueue, batches: readonly TopicBatch[], lookup: Lookup, to: number): number | undefined {
    for (;;) {
      const first = firstOf(queue)
      if (first === undefined || first < lookup.from || first >= to) return undefined
      const next = batches.find(({ batch }) => nextOffsetOf(batch) > first)?.batch
      const base = next === undefined ? to : baseOffsetOf(next)
      if (first >= base && !isHole(next!, first - base)) return first
      if (queue.again !== undefined && !lookup.hasAllTopics) return void this.#needAllTopics.add(queue)
      this.#queues.dropMissing(queue, Math.max(base, first + 1))
    }
  }

  #endLookup(lookup: Lookup): void {
    this.#lookups.delete(lookup)
    for (const queue of lookup.queues) if (this.waiting.delete(queue)) this.#queues.tenants.review(queue.tenant)
  }
}
