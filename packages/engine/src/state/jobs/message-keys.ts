import type { SnapshotPart } from '../feature.js'
import { OffsetNumbers } from '../offset-numbers.js'
import { sipHash } from '../producers/sip-hash.js'
import type { Row } from '../state-rows.js'

/** The number of the record, and of its part of a snapshot. */
export const MESSAGE_KEYS_TYPE = 191

/** Stands for an erased message. Like a job that a release before 0.5.0 has added, it has no entry. */
export const NO_KEY_HASH = 0

/** Stands for a message without a key. */
export const KEYLESS_HASH = -1

/** The hashes of the message keys of the jobs from `offset` on. Follows their record. Earlier versions skip it. */
export interface MessageKeysRecord {
  readonly kind: 'messageKeys'
  readonly offset: number
  readonly hashes: readonly number[]
}

const SEED = new Int32Array(4)
const digest = new Int32Array(4)

/** 52 bits that stand for the key of a message. They are the same on every broker. */
export function hashOfMessageKey(key: string | Uint8Array): number {
  sipHash(SEED, typeof key === 'string' ? `t${key}` : `b${key.join()}`, digest)
  return 1 + (digest[0]! >>> 12) * 2 ** 32 + (digest[1]! >>> 0)
}

/** What lets an erasure by key find a job whose message is gone. Jobs of queues keep their messages, and need none. */
export class MessageKeys {
  readonly snapshot: SnapshotPart = {
    kind: MESSAGE_KEYS_TYPE,
    isSkippable: true,
    entries: (): Iterable<Row> => this.entries(),
    restore: (rows) => this.set(rows.number(), rows.number()),
  }
  readonly #byJob = new OffsetNumbers()
  readonly #isKnown: (job: number) => boolean

  constructor(isKnown: (job: number) => boolean) {
    this.#isKnown = isKnown
  }

  /** Reads the state while it is iterated. */
  *entries(): Generator<[job: number, hash: number]> {
    for (const job of this.#byJob.keys()) yield [job, this.#byJob.get(job) ?? NO_KEY_HASH]
  }

  has(job: number): boolean {
    return this.#byJob.has(job)
  }

  apply({ offset, hashes }: MessageKeysRecord): void {
    for (const [i, hash] of hashes.entries()) this.set(offset + i, hash)
  }

  forget(job: number): void {
    if (this.#byJob.size > 0) this.#byJob.delete(job)
  }

  set(job: number, hash: number): void {
    if (hash !== NO_KEY_HASH && this.#isKnown(job)) this.#byJob.set(job, hash)
  }
}
