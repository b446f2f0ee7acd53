import { BoundedMap } from '@gomq/protocol'
import { EXPIRED_SUBSCRIPTIONS_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { DurableRecord } from './durable-subscriptions.js'

/** A durable subscription has expired. Its first unacknowledged message is at `offset`. Earlier versions skip it. */
export interface ExpiredRecord {
  readonly kind: 'subscriptionExpired'
  readonly clientId: string
  readonly name: string
  readonly offset: number
}

/** The subscriptions that have expired with unacknowledged messages, until their clients subscribe again. */
export class ExpiredSubscriptions implements Feature {
  readonly records: RecordFormats<ExpiredRecord> = {
    subscriptionExpired: {
      type: 142,
      toBody: ({ clientId, name, offset }) => [clientId, name, offset],
      fromBody: ([clientId, name, offset]) => ({ kind: 'subscriptionExpired', clientId, name, offset }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 142,
      isSkippable: true,
      entries: () => this.#offsets.entries(),
      restore: (rows) => this.#add(rows.text(), rows.number()),
    },
  ]
  /** The oldest first. */
  readonly #offsets: Map<string, number> = new BoundedMap(EXPIRED_SUBSCRIPTIONS_MAX)

  /** Offset of the first message that the subscription had not acknowledged; undefined: nothing is known. */
  offsetOf(clientId: string, name: string): number | undefined {
    return this.#offsets.get(keyOf(clientId, name))
  }

  apply(record: ExpiredRecord | DurableRecord): void {
    if (record.kind === 'subscriptionExpired') this.#add(keyOf(record.clientId, record.name), record.offset)
    else if (record.kind === 'subscription') this.#offsets.delete(keyOf(record.clientId, record.name))
  }

  #add(key: string, offset: number): void {
    this.#offsets.set(key, offset)
  }
}

function keyOf(clientId: string, name: string): string {
  return `${clientId}\0${name}`
}
