import {
  baseOffsetOf,
  GomqError,
  isExpired,
  type Offset,
  type StartPosition,
  topicMatches,
  topicOf,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { type Field, refuse } from '../fields/field.js'
import { objectSchema } from '../fields/json-schema.js'

/** Limits for finding the first message of a new group's topics: number of reads, and bytes per read. */
const STORED_READS_MAX = 1_000
const STORED_READ_BYTES = 16 * 1024

const EXPECTED = `'new', 'earliest', {"offset": 812} or {"time": 1767225600000}, in milliseconds since 1970`

/** The field for the position at which a group starts. It has the same format as in the Node.js client. */
export function startField(description: string, byDefault?: 'new'): Field<StartPosition> {
  const whole = { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER }
  return {
    schema: {
      oneOf: [{ enum: ['new', 'earliest'] }, objectSchema({ offset: whole }), objectSchema({ time: whole })],
      description: `${description} ${EXPECTED.replaceAll("'", '`')}.`,
      ...(byDefault !== undefined && { default: byDefault }),
    },
    parse: (value, name) => {
      if (value === 'new' || value === 'earliest') return { kind: value }
      const [[unit, number] = [], ...more] = typeof value === 'object' && value !== null ? Object.entries(value) : []
      if (more.length === 0 && Number.isSafeInteger(number) && (number as number) >= 0) {
        if (unit === 'offset') return { kind: 'offset', offset: number as Offset }
        if (unit === 'time') return { kind: 'time', timeMs: number as number }
      }
      return refuse(`${name} is not one of ${EXPECTED}`)
    },
  }
}

/**
 * The offset of a start position. A position before the oldest stored message gives the log start offset.
 * @throws GomqError OFFSET_OUT_OF_RANGE
 */
export async function offsetOf(broker: Broker, start: StartPosition): Promise<Offset> {
  const { highWatermark, logStartOffset } = broker
  if (start.kind === 'new') return highWatermark
  if (start.kind === 'earliest') return logStartOffset
  const offset = start.kind === 'time' ? await broker.offsetForTime(start.timeMs) : broker.passSkipped(start.offset)
  if (offset <= broker.highWatermark) return Math.max(offset, broker.logStartOffset) as Offset
  throw new GomqError(
    'OFFSET_OUT_OF_RANGE',
    `offset ${offset} is outside the log, ${logStartOffset} to ${highWatermark}; name one in it, 'earliest' or 'new'`,
  )
}

/** Offset of the first stored message of some topics; null: there is none, or finding it takes too long. */
export async function firstStoredOf(broker: Broker, filters: readonly string[]): Promise<Offset | null> {
  const wants = (topic: string) => filters.some((filter) => topicMatches(filter, topic))
  const end = broker.highWatermark
  let from = broker.logStartOffset
  for (let reads = 0; from < end && reads < STORED_READS_MAX; reads++) {
    const { batches, nextOffset } = await broker.read({ from, bytesMax: STORED_READ_BYTES, wants })
    const isThere = (batch: Uint8Array) =>
      !isExpired(batch, broker.nowMs()) && !broker.listing.isDead(topicOf(batch), batch)
    const found = batches.find(isThere)
    if (found !== undefined) return baseOffsetOf(found)
    from = nextOffset
  }
  return null
}
