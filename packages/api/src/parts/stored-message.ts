import { boolean, count, integer, literal, object, optional, type Shape, type Shapes, string } from '../shape.js'

/** A message as HTTP returns it. */
export interface MessageJson {
  readonly offset: number
  /** The producer's time, in milliseconds since 1970. */
  readonly timestamp: number
  /** Text, a JSON value or base64; see `encoding`. Null if the record cannot be decoded. */
  readonly value: unknown
  readonly encoding: 'text' | 'json' | 'base64' | 'bad'
  /** Length of the whole value as text. Present only if {@link value} was truncated. */
  readonly length?: number
  readonly key?: string
  /** Values that are not text are in base64. */
  readonly headers?: Readonly<Record<string, string>>
  readonly qos: number
  readonly retain: boolean
  /** Milliseconds after the append until the message expires; missing: never. */
  readonly ttlMs?: number
}

/** The fields of {@link MessageJson}. */
export const MESSAGE_SHAPES: Shapes<MessageJson> = {
  offset: {
    schema: {
      type: 'integer',
      minimum: -1,
      description: 'Offset in the log; -1 for QoS 0 without retain, which is not stored.',
    },
  },
  qos: literal<number>([0, 1, 2]),
  retain: boolean(),
  ttlMs: optional(count('After this many ms it is no longer shown; missing: never.')),
  timestamp: integer("The producer's time, ms since 1970."),
  value: {
    schema: {
      description:
        'As `encoding` says; null if the record cannot be decoded. Types that JSON lacks become text: dates in ISO 8601, bytes in base64, integers beyond 2^53 with all their digits, NaN and Infinity.',
    },
  },
  encoding: literal(['text', 'json', 'base64', 'bad']),
  length: optional(
    count(
      'Present if the value was longer than `valueLength`: the characters of the whole value as text, of which `value` is the beginning.',
    ),
  ),
  key: optional(string('Text, or bytes in base64; missing: none.')),
  headers: optional<Readonly<Record<string, string>>>({
    schema: {
      type: 'object',
      additionalProperties: { type: 'string' },
      description: 'Text, or bytes in base64; missing: none.',
    },
  }),
}

/** Shape of {@link MessageJson}. */
export const MESSAGE: Shape<MessageJson> = object<MessageJson>(MESSAGE_SHAPES)
