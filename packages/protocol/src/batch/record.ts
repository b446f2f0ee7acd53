/**
 * Headers of a message: names with text or bytes. Decoded headers have no prototype, so that names such as `__proto__`
 * and `constructor` have no special meaning.
 */
export type Headers = { readonly [name: string]: string | Uint8Array }

/** One record of a batch, decoded. */
export interface DecodedRecord {
  /** Milliseconds to add to the batch's base timestamp; may be negative. */
  readonly timestampDeltaMs: number
  readonly key: string | Uint8Array | null
  /** The value's bytes, not copied. */
  readonly value: Uint8Array
  /** Whether the producer sent the value as text. Then the bytes should be UTF-8. */
  readonly isText: boolean
  readonly headers: Headers | null
  /**
   * Only if the broker has published the message itself, which it does again at another offset after a restore: the
   * offset at which it was delayed, or the name and due time of its schedule.
   */
  readonly origin?: number | string
  /** The checkpoint of a job, as msgpack. The broker adds it when it delivers or describes the job. */
  readonly checkpoint?: Uint8Array
}

/** A record as a producer writes it. */
export interface RecordInput {
  readonly timestampDeltaMs: number
  readonly key: string | Uint8Array | null
  /** Text is stored as msgpack `str`, bytes as `bin`. */
  readonly value: string | Uint8Array
  /**
   * Whether to store a `Uint8Array` value as text, so that the caller need not decode it to a string first. The bytes
   * must be valid UTF-8.
   */
  readonly isText?: boolean
  readonly headers: Headers | null
  /** See {@link DecodedRecord.origin}. */
  readonly origin?: number | string | undefined
  /** See {@link DecodedRecord.checkpoint}. */
  readonly checkpoint?: Uint8Array | undefined
}

/** Size of the smallest record: an array of four with an empty value. */
export const RECORD_BYTES_MIN = 5

/** Name of the header that tells how to read a value that is neither text nor plain bytes. */
export const CONTENT_TYPE_HEADER = 'content-type'

/** Content type of values that are encoded with msgpack. */
export const MSGPACK_CONTENT_TYPE = 'application/msgpack'

/**
 * The headers of a message whose value is an object and that has no other headers. All such records share this
 * constant, so that `writeRecord` can recognise it and copy its encoded form.
 */
export const MSGPACK_HEADERS: Headers = Object.freeze({ [CONTENT_TYPE_HEADER]: MSGPACK_CONTENT_TYPE })

/** Name of the header with the topic in which the publisher expects an answer. */
export const REPLY_TO_HEADER = 'reply-to'

/** Name of the header that an answer copies from the request, so that the publisher can match them. */
export const CORRELATION_ID_HEADER = 'correlation-id'
