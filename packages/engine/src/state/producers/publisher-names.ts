import { BoundedMap, firstSequenceOf, producerEpochOf, producerIdOf } from '@gomq/protocol'
import { PUBLISHER_NAMES_MAX } from '../../limits.js'
import { Evictable } from '../evictable.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { Inheritance } from '../inheritance.js'
import { bytesOfTexts } from '../usage-by-user.js'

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
    {
      kind: 47,
      level: 3,
      entries: () => this.#keys,
      restore: (rows) => this.#add(rows.number(), rows.text()),
    },
    {
      kind: 171,
      level: 3,
      isSkippable: true,
      entries: () => this.#evictableRows(),
      restore: (rows) => this.#count(rows.number()),
    },
  ]
  /** Memory for the names that are not inherited. */
  bytesMax: number = Number.POSITIVE_INFINITY
  readonly #keys = new BoundedMap<number, string>(PUBLISHER_NAMES_MAX)
  readonly #evictable = new Evictable<number>()
  readonly #inheritance: Inheritance
  readonly #onProducer: ((id: number) => void) | undefined

  /** @param onProducer  gets the id of each producer that is named */
  constructor(inheritance: Inheritance = new Inheritance(), onProducer?: (id: number) => void) {
    this.#onProducer = onProducer
    this.#inheritance = inheritance
  }

  handleInheritance(): void {
    this.#evictable.clear()
  }

  /** The session key of a publisher; undefined: not known. */
  of(number: number): string | undefined {
    return this.#keys.get(number)
  }

  apply(record: NamePublishers, offset: number = Number.POSITIVE_INFINITY): void {
    if (record.kind !== 'namePublishers') return
    for (const [at, number] of record.numbers.entries()) {
      this.#add(number, record.keys[at]!)
      if (!this.#inheritance.hasOffset(offset)) this.#count(number)
    }
  }

  #add(number: number, key: string): void {
    this.#keys.set(number, key)
    if (number > 0) this.#onProducer?.(number)
  }

  #count(number: number): void {
    const [key, evictable] = [this.#keys.get(number), this.#evictable]
    if (key !== undefined) evictable.set(number, ENTRY_BYTES + bytesOfTexts([key]))
    while (evictable.count > PUBLISHER_NAMES_MAX || evictable.bytes > this.bytesMax)
      this.#keys.delete(evictable.takeOldest())
  }

  *#evictableRows(): Generator<[number]> {
    for (const number of this.#evictable.keys()) yield [number]
  }
}
