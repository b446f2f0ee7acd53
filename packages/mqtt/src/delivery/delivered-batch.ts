import {
  type Crc32,
  type DecodedRecord,
  DeliveredRecords,
  type DeliverPacket,
  GomqError,
  type Inflate,
} from '@gomq/protocol'
import { propertiesOf } from '../mqtt5/message-properties.js'
import { payloadOf } from './payload.js'

const NO_PROPERTIES = new Uint8Array(0)

/** The messages of one DELIVER, each decoded once for all clients that get them. */
export class DeliveredBatch {
  readonly records: DeliveredRecords
  readonly #payloads: (Uint8Array | undefined)[] = []
  readonly #properties: (Uint8Array | undefined)[] = []

  constructor(records: DeliveredRecords) {
    this.records = records
  }

  /** The payload of the message at `index`; undefined if its record cannot be decoded. */
  payload(index: number): Uint8Array | undefined {
    let payload = this.#payloads[index]
    if (payload !== undefined) return payload
    try {
      payload = payloadOf(this.records.record(index))
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
    }
    this.#payloads[index] = payload
    return payload
  }

  /**
   * Encoded MQTT 5 properties of the message at `index`, without their length. Only for messages that have a {@link
   * payload}.
   */
  properties(index: number): Uint8Array {
    const known = this.#properties[index]
    if (known !== undefined) return known
    const record = this.records.record(index)
    const isPlain = record.key === null && record.headers === null
    const properties = isPlain ? NO_PROPERTIES : propertiesOf(record, this.#isJson(index, record))
    this.#properties[index] = properties
    return properties
  }

  /** Like {@link properties}, for a message of a group. */
  propertiesWithAttempt(index: number, attempt: number): Uint8Array {
    const record = this.records.record(index)
    return propertiesOf(record, this.#isJson(index, record), attempt)
  }

  /** A value that was converted to JSON is in a different buffer than the record. */
  #isJson(index: number, record: DecodedRecord): boolean {
    return record.headers !== null && this.payload(index)!.buffer !== record.value.buffer
  }
}

/** Caches the newest batch, because the engine delivers the same batch to each matching subscription in turn. */
export class DeliveredBatches {
  readonly #crc32: Crc32
  readonly #inflate: Inflate
  #payload: Uint8Array | undefined
  #batch: DeliveredBatch | undefined

  constructor(crc32: Crc32, inflate: Inflate) {
    this.#crc32 = crc32
    this.#inflate = inflate
  }

  /**
   * Returns the messages of a DELIVER or DISPATCH packet.
   * @throws GomqError  the batch is damaged, or uses an unknown feature
   */
  of({ header, ranges, payload }: Pick<DeliverPacket, 'header' | 'ranges' | 'payload'>): DeliveredBatch {
    if (header !== null) return new DeliveredBatch(DeliveredRecords.ofPart(header, ranges!, payload))
    if (ranges !== null)
      return new DeliveredBatch(DeliveredRecords.ofBatch(payload, this.#crc32, { ranges, inflate: this.#inflate }))
    if (payload !== this.#payload) {
      this.#batch = new DeliveredBatch(DeliveredRecords.ofBatch(payload, this.#crc32, { inflate: this.#inflate }))
      this.#payload = payload
    }
    return this.#batch!
  }
}
