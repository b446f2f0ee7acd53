import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { StateRows } from '../state-rows.js'
import type { UsageByUser } from '../usage-by-user.js'
import type { ForgetProducers, Producers } from './producers.js'

/** Records that the producer belongs to the user, and that nobody else may publish as it. */
export interface ProducerOwner {
  readonly kind: 'producerOwner'
  /** Negative for an idempotency key, as in the table of producers. */
  readonly producerId: number
  readonly user: string
}

const RECORDS: RecordFormats<ProducerOwner> = {
  producerOwner: {
    type: 26,
    toBody: ({ producerId, user }) => [producerId, user],
    fromBody: ([producerId, user]) => ({ kind: 'producerOwner', producerId, user }),
  },
}

/**
 * The user that owns each producer. Every reader of a message can see its producer id. So only the user who first
 * published with a producer id may use it again, even after a restart of the broker. Committed state.
 */
export class ProducerOwners implements Feature {
  readonly records: RecordFormats<ProducerOwner> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 36, entries: () => this.entries(), restore: (rows) => this.restore(rows) },
  ]
  readonly #users = new Map<number, string>()
  readonly #producers: Producers

  constructor(producers: Producers) {
    this.#producers = producers
  }

  /** The producers of clients that count for each user. */
  get holdings(): UsageByUser {
    return this.#producers.held.producers
  }

  /** The user of a producer; undefined: no particular user. */
  of(producerId: number): string | undefined {
    return this.#users.get(producerId)
  }

  apply(record: ProducerOwner | ForgetProducers): void {
    if (record.kind === 'producerOwner') this.#set(record.producerId, record.user)
    else if (record.kind === 'forgetProducers') for (const id of record.producerIds) this.#users.delete(id)
  }

  /** All owners as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const entry of this.#users) yield entry
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const producerId = rows.number()
    this.#set(producerId, rows.text())
  }

  #set(producerId: number, user: string): void {
    this.#users.set(producerId, user)
    this.#producers.handleOwner(producerId, user)
  }
}
