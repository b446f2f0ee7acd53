import type { PublishOptions } from '@gomq/client'

/**
 * How a record is published. `send` takes `headers`, `key`, `qos` and `timeoutMs`, and refuses the others. An answer
 * uses `headers`.
 */
export type GomqRecordOptions = Omit<PublishOptions, 'signal'>

/** Data with headers and other options, for `emit`, `send` and the result of a handler. */
export class GomqRecord<T = unknown> {
  /** The value of the message. */
  readonly data: T
  /** The options of `client.publish`. */
  readonly options: GomqRecordOptions

  constructor(data: T, options: GomqRecordOptions = {}) {
    this.data = data
    this.options = options
  }
}

/**
 * Builds a {@link GomqRecord}, as the record builders of Nest's transports do.
 *
 *     proxy.emit('ordered', new GomqRecordBuilder(order).setHeaders({ tenant: 'acme' }).build())
 */
export class GomqRecordBuilder<T = unknown> {
  #data: T | undefined
  #options: GomqRecordOptions = {}

  constructor(data?: T) {
    this.#data = data
  }

  /** Sets the value of the message. */
  setData(data: T): this {
    this.#data = data
    return this
  }

  /** Sets the headers of the message. */
  setHeaders(headers: NonNullable<GomqRecordOptions['headers']>): this {
    return this.setOptions({ headers })
  }

  /** Adds options of `client.publish`, such as `key`, and for `emit` also `delayMs` and `dedupeId`. */
  setOptions(options: GomqRecordOptions): this {
    this.#options = { ...this.#options, ...options }
    return this
  }

  /** Returns the record. */
  build(): GomqRecord<T> {
    return new GomqRecord(this.#data as T, this.#options)
  }
}

/** The record itself, or a record without options for plain data. */
export function asRecord(data: unknown): GomqRecord {
  return data instanceof GomqRecord ? data : new GomqRecord(data)
}
