import { firstSequenceOf, producerEpochOf, producerIdOf } from '@gomq/protocol'
import { BoundedMap } from '@gomq/protocol/internal'
import { PUBLISHER_NAMES_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { bytesOfTexts } from '../holdings.js'

/** Memory for an entry besides its name. */
const ENTRY_BYTES = 60

/** Control record that maps publisher numbers to clients. Versions that do not know it can ignore it. */
export interface NamePublishers {
  readonly kind: 'namePublishers'
  /** See {@link publisherNumberOf}. */
  readonly numbers: readonly number[]
  /** For each number, the session key, which contains the client id and the user. */
  readonly keys: readonly string[]
}

const RECORDS: RecordFormats<NamePublishers> = {
  namePublishers: {
    type: 129,
    toBody: ({ numbers, keys }) => [numbers, keys],
    fromBody: ([numbers, keys]) => ({ kind: 'namePublishers', numbers, keys }),
  },
}

/**
 * The number that identifies the publisher of a batch: its producer id or, without a producer, its tag (see
 * `publisherTagOf`) as a negative number. 0: the batch has neither.
 */
export function publisherNumberOf(batch: Uint8Array): number {
  return producerIdOf(batch) || -(producerEpochOf(batch) * 2 ** 32 + firstSequenceOf(batch))
}

/**
 * Maps the publisher numbers in batches to clients, so that people can see who has published a message. The oldest
 * names are forgotten first. Committed state.
 */
export class PublisherNames implements Feature {
  readonly records: RecordFormats<NamePublishers> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 47, level: 3, entries: () => this.#keys, restore: (rows) => this.#add(rows.number(), rows.text()) },
  ]
  /** Memory for all names. */
  bytesMax: number = Number.POSITIVE_INFINITY
  readonly #keys = new BoundedMap<number, string>(Number.POSITIVE_INFINITY)
  #bytes = 0

  /** The session key of a publisher; undefined: not known. */
  of(number: number): string | undefined {
    return this.#keys.get(number)
  }

  apply(record: NamePublishers): void {
    if (record.kind !== 'namePublishers') return
    for (const [at, number] of record.numbers.entries()) this.#add(number, record.keys[at]!)
  }

  #add(number: number, key: string): void {
    this.#bytes += bytesOfName(key) - bytesOfName(this.#keys.get(number))
    this.#keys.set(number, key)
    while (this.#keys.size > PUBLISHER_NAMES_MAX || this.#bytes > this.bytesMax)
      this.#bytes -= bytesOfName(this.#keys.takeOldest())
  }
}

function bytesOfName(key: string | undefined): number {
  return key === undefined ? 0 : ENTRY_BYTES + bytesOfTexts([key])
}
