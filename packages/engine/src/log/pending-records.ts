import { baseOffsetOf } from '@gomq/protocol'
import { type ControlRecord, decodeControlBatch } from '../state/control-record.js'

type Kind = ControlRecord['kind']
type OfAttributes<K extends Kind> = ControlRecord & { readonly kind: K }

/** A control record with its offset. */
interface Placed<R = ControlRecord> {
  readonly record: R
  readonly offset: number
}

/**
 * The control records that have not committed, by kind and by name. A batch is decoded at most once, and only if a
 * question is asked while it is pending. All answers are in the order of the log.
 */
export class PendingRecords {
  /** Newer than all decoded batches. */
  readonly #undecoded: Uint8Array[] = []
  readonly #decoded = new Map<Uint8Array, readonly Placed[]>()
  readonly #byKind = new Map<string, Set<Placed>>()
  readonly #byName = new Map<string, Set<Placed>>()

  /** The records of these kinds. */
  ofKind<K extends Kind>(...kinds: readonly K[]): OfAttributes<K>[] {
    return this.withOffsets(kinds).map(({ record }) => record)
  }

  /** Like {@link ofKind}, with the offset of each record. */
  withOffsets<K extends Kind>(kinds: readonly K[]): Placed<OfAttributes<K>>[] {
    this.#decode()
    const found = kinds.flatMap((kind) => [...(this.#byKind.get(kind) ?? [])])
    return found.sort((a, b) => a.offset - b.offset) as Placed<OfAttributes<K>>[]
  }

  /** The records of any kind whose field `name` has this value. */
  named(name: string): ControlRecord[] {
    this.#decode()
    return Array.from(this.#byName.get(name) ?? [], ({ record }) => record)
  }

  has(kind: Kind): boolean {
    this.#decode()
    return this.#byKind.has(kind)
  }

  /** Adds the newest control batch. */
  add(batch: Uint8Array): void {
    this.#undecoded.push(batch)
  }

  /** Removes a batch that has committed or was truncated. */
  delete(batch: Uint8Array): void {
    const records = this.#decoded.get(batch)
    if (records === undefined) return void this.#undecoded.splice(this.#undecoded.indexOf(batch), 1)
    this.#decoded.delete(batch)
    for (const placed of records) this.#index(placed, deleteFrom)
  }

  #decode(): void {
    for (const batch of this.#undecoded.splice(0)) {
      const records = decodeControlBatch(batch).map((record, i) => ({ record, offset: baseOffsetOf(batch) + i }))
      this.#decoded.set(batch, records)
      for (const placed of records) this.#index(placed, addTo)
    }
  }

  #index(placed: Placed, change: typeof addTo): void {
    const { record } = placed
    change(this.#byKind, record.kind, placed)
    if ('name' in record && typeof record.name === 'string') change(this.#byName, record.name, placed)
  }
}

function addTo(index: Map<string, Set<Placed>>, key: string, placed: Placed): void {
  index.set(key, (index.get(key) ?? new Set<Placed>()).add(placed))
}

function deleteFrom(index: Map<string, Set<Placed>>, key: string, placed: Placed): void {
  const records = index.get(key)!
  records.delete(placed)
  if (records.size === 0) index.delete(key)
}
