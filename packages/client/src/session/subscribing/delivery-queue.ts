import type { DeliveredRecords } from '@gomq/protocol'

/** The array is compacted when this many deliveries are read. So a long queue needs no shift for each delivery. */
const READ_DELIVERIES_MAX = 64

interface Delivery {
  readonly records: DeliveredRecords
  /** The records to dispatch: from `start` up to, not including, `end`. */
  readonly start: number
  readonly end: number
}

/**
 * Records that were delivered and that the program has not taken yet, in order. Nothing is decoded here.
 *
 * Each record either waits or is consumed. Consumed records are counted until {@link resetConsumed}, so that the client
 * can grant credit for them again.
 */
export class DeliveryQueue {
  #deliveries: Delivery[] = []
  #head = 0
  #records: DeliveredRecords | null = null
  #index = -1
  #end = 0
  #messages = 0
  #bytes = 0
  #consumedMessages = 0
  #consumedBytes = 0

  get messages(): number {
    return this.#messages
  }

  /** Bytes of the records that wait, as credit counts them. */
  get bytes(): number {
    return this.#bytes
  }

  /** Records consumed since the last {@link resetConsumed}. */
  get consumedMessages(): number {
    return this.#consumedMessages
  }

  get consumedBytes(): number {
    return this.#consumedBytes
  }

  /** The delivery with the record that {@link advance} has moved to. Only valid after it returned true. */
  get records(): DeliveredRecords {
    return this.#records!
  }

  /** Position of the current record in {@link records}. */
  get index(): number {
    return this.#index
  }

  /**
   * Adds a delivery.
   *
   * @param start  the records before this position are dropped and count as consumed; 0 to `records.count`
   */
  push(records: DeliveredRecords, start: number): void {
    let droppedBytes = 0
    for (let i = 0; i < start; i++) droppedBytes += records.bytesAt(i)
    this.#consumedMessages += start
    this.#consumedBytes += droppedBytes
    if (start === records.count) return
    this.#messages += records.count - start
    this.#bytes += records.bytes - droppedBytes
    this.#deliveries.push({ records, start, end: records.count })
  }

  /**
   * Queues one repeated record that the program must get again. The next {@link push} drops this record as a duplicate
   * and counts it as consumed, so this method subtracts it from that count.
   */
  pushDropped(records: DeliveredRecords, index: number): void {
    const bytes = records.bytesAt(index)
    this.#consumedMessages--
    this.#consumedBytes -= bytes
    this.#messages++
    this.#bytes += bytes
    this.#deliveries.push({ records, start: index, end: index + 1 })
  }

  /** Moves to the next record and counts it as consumed. False if none waits. */
  advance(): boolean {
    let records = this.#records
    if (records === null || this.#index + 1 >= this.#end) {
      if (!this.#nextDelivery()) return false
      records = this.#records!
    } else this.#index++
    const bytes = records.bytesAt(this.#index)
    this.#messages--
    this.#bytes -= bytes
    this.#consumedMessages++
    this.#consumedBytes += bytes
    return true
  }

  resetConsumed(): void {
    this.#consumedMessages = 0
    this.#consumedBytes = 0
  }

  clear(): void {
    this.#deliveries = []
    this.#head = 0
    this.#records = null
    this.#messages = 0
    this.#bytes = 0
  }

  #nextDelivery(): boolean {
    this.#records = null
    if (this.#head === this.#deliveries.length) return false
    const { records, start, end } = this.#deliveries[this.#head++]!
    this.#records = records
    this.#index = start
    this.#end = end
    if (this.#head === this.#deliveries.length || this.#head >= READ_DELIVERIES_MAX) {
      this.#deliveries = this.#deliveries.slice(this.#head)
      this.#head = 0
    }
    return true
  }
}
