import { DEDUPE_ID_LENGTH_MAX, DEDUPE_MS_DEFAULT, DEDUPE_MS_MAX, DELAY_MS_MAX } from '@gomq/protocol'
import { type Field, oneOf, text } from '../field.js'
import { parseDuration } from '../units.js'
import { DURATION_PATTERN, milliseconds } from './amount.js'
import { TARGET_FIELDS } from './message-fields.js'

/** Accepts any value, because `delayFrom` checks `delayMs` and `deliverAt` together. */
function unchecked(value: unknown): unknown {
  return value
}

/** Where and when a message is published. */
export const TOPIC_FIELDS: typeof TARGET_FIELDS & {
  readonly delayMs: Field<unknown>
  readonly deliverAt: Field<unknown>
} = {
  ...TARGET_FIELDS,
  delayMs: {
    schema: {
      type: ['number', 'string'],
      pattern: DURATION_PATTERN,
      minimum: 0,
      maximum: DELAY_MS_MAX,
      description: 'Milliseconds until it is delivered. Or a duration such as `12h`.',
    },
    parse: (value) => (typeof value === 'string' ? (parseDuration(value) ?? value) : value),
  },
  deliverAt: {
    schema: {
      type: ['string', 'integer'],
      description:
        'When it is delivered, instead of `delayMs`: a time with its zone such as 2027-03-01T09:00:00Z, or ms since 1970.',
    },
    parse: unchecked,
  },
}

/** The id by which a message is recognised as a duplicate. */
export const DEDUPE_FIELDS: {
  readonly dedupeId: Field<string>
  readonly dedupeMs: Field<number>
  readonly replace: Field<boolean>
  readonly maxWaitMs: Field<number>
} = {
  dedupeId: text(
    DEDUPE_ID_LENGTH_MAX,
    'Deduplication id. Within `dedupeMs`, only the first message with this id and topic is stored.',
  ),
  dedupeMs: milliseconds(
    1,
    DEDUPE_MS_MAX,
    `Milliseconds for which the id is remembered; ${DEDUPE_MS_DEFAULT} by default.`,
  ),
  replace: oneOf(
    [true, false],
    'Whether this delayed message takes the place of one with the same id that still waits.',
    false,
  ),
  maxWaitMs: milliseconds(
    1,
    DEDUPE_MS_MAX,
    'With `replace`: milliseconds after the first message within which the last one is delivered.',
  ),
}
