import { filtersOverlap, type RetentionPolicy, topicMatches } from '@gomq/protocol'
import type { CleaningRules } from '../../src/cleaning/rules.js'

/** A record, with the properties of its batch that matter. */
export interface TwinRecord {
  readonly offset: number
  readonly topic: string
  readonly key: string | Uint8Array | null
  readonly isTombstone: boolean
  /** Its bytes in the log. */
  readonly bytes: string
  readonly batch: {
    readonly base: number
    readonly end: number
    readonly bytes: number
    readonly timeMs: number
    readonly ttlMs: number
    readonly isControl: boolean
    readonly isCompressed: boolean
  }
  /** Whether the record can be decoded. */
  readonly isGood: boolean
}

const EXPIRY_MARGIN_MS = 60_000

/** Simple reference implementation of the cleaner: an array of records, all of which are checked for every answer. */
export class RetentionTwin {
  /** Every record that was ever appended, by offset. */
  readonly records: TwinRecord[] = []
  /** Records that some cleaning was allowed to remove. */
  readonly mayBeGone = new Set<number>()

  readonly #remembered = new WeakMap<
    CleaningRules,
    { readonly pinned: Set<number>; readonly governing: Map<string, CleaningRules['rules'][number] | undefined> }
  >()

  /** The policy for a topic. Control batches have no topic, and thus no policy. */
  policyOf(topic: string, rules: CleaningRules): CleaningRules['rules'][number] | undefined {
    if (topic === '') return undefined
    const { governing } = this.#of(rules)
    if (!governing.has(topic)) governing.set(topic, this.#policyOf(topic, rules))
    return governing.get(topic)
  }

  #of(rules: CleaningRules) {
    let of = this.#remembered.get(rules)
    if (of === undefined) this.#remembered.set(rules, (of = { pinned: new Set(rules.pinned), governing: new Map() }))
    return of
  }

  /** Finds the matching policy that is most specific at the first level where the filters differ. */
  #policyOf(topic: string, rules: CleaningRules): CleaningRules['rules'][number] | undefined {
    const rank = (filter: string) =>
      filter
        .split('/')
        .map((level) => (level === '#' ? 'c' : level === '+' ? 'b' : 'a'))
        .join('')
    return rules.rules
      .filter(({ policy }) => topicMatches(policy.filter, topic) && filtersOverlap(policy.filter, topic))
      .sort((a, b) => (rank(a.policy.filter) < rank(b.policy.filter) ? -1 : 1))[0]
  }

  /** Whether the record can be removed without compaction: its batch is dead, apart from pinned records. */
  isOver(record: TwinRecord, rules: CleaningRules): boolean {
    const { offset, topic, batch } = record
    if (batch.end > rules.cleanableTo) return false
    if (batch.isControl) return true
    const policy = this.policyOf(topic, rules)
    if (batch.end <= (policy?.deletedBefore ?? 0)) return true
    const expires = batch.ttlMs > 0 && !(record.isTombstone && this.isCompacted(record, rules))
    const hasExpired = expires && batch.timeMs + batch.ttlMs + EXPIRY_MARGIN_MS <= rules.nowMs
    if (!hasExpired && batch.end > floorOf(topic, policy)) return false
    const { pinned } = this.#of(rules)
    if (!batch.isCompressed) return !pinned.has(offset)
    for (let one = batch.base; one < batch.end; one++) if (pinned.has(one)) return false
    return true
  }

  /** Whether compaction applies to the record. */
  isCompacted({ topic, key, batch, isGood }: TwinRecord, rules: CleaningRules): boolean {
    return key !== null && isGood && !batch.isCompressed && this.policyOf(topic, rules)?.policy.isCompacted === true
  }

  isRipe({ topic, isTombstone, batch }: TwinRecord, rules: CleaningRules): boolean {
    const tombstoneMs = this.policyOf(topic, rules)?.policy.tombstoneMs ?? Number.POSITIVE_INFINITY
    return isTombstone && batch.timeMs + tombstoneMs <= rules.nowMs
  }

  /**
   * The records in `present` that a cleaning with these rules may remove.
   *
   * @param end  end of the last segment that may be cleaned
   */
  removable(present: ReadonlySet<number>, rules: CleaningRules, end: number): Set<number> {
    const here = this.records.filter(({ offset, batch }) => present.has(offset) && batch.end <= end)
    const removable = new Set<number>()
    const compacted = here.filter((record) => !this.isOver(record, rules) && this.isCompacted(record, rules))
    const byKey = new Map<string, TwinRecord[]>()
    for (const record of compacted) byKey.set(keyName(record), [...(byKey.get(keyName(record)) ?? []), record])
    for (const record of here) if (this.isOver(record, rules)) removable.add(record.offset)
    const { pinned } = this.#of(rules)
    for (const record of compacted) {
      if (pinned.has(record.offset)) continue
      const same = byKey.get(keyName(record))!
      if (same.some((other) => other.offset > record.offset)) removable.add(record.offset)
      else if (this.isRipe(record, rules) && !this.#hasLeftover(record, here, rules)) removable.add(record.offset)
    }
    return removable
  }

  /** Whether a live older record has the tombstone's key, or may have it because its batch is compressed. */
  #hasLeftover(tombstone: TwinRecord, here: readonly TwinRecord[], rules: CleaningRules): boolean {
    return here.some(
      (other) =>
        other.offset < tombstone.offset &&
        other.topic === tombstone.topic &&
        !this.isOver(other, rules) &&
        (other.batch.isCompressed || (other.isGood && sameKey(other, tombstone))),
    )
  }

  /** The floor that a policy requires, computed separately for each batch from the records after it. */
  wantedFloor(rules: CleaningRules, policy: RetentionPolicy, present: ReadonlySet<number>, to: number): number {
    const rule = rules.rules.find((one) => one.policy === policy)!
    const mine = this.records.filter(
      ({ offset, topic, batch }) =>
        present.has(offset) &&
        batch.end <= to &&
        !batch.isControl &&
        this.policyOf(topic, rules)?.policy === policy &&
        batch.end > floorOf(topic, rule),
    )
    let floor = Math.min(rule.before, ...(rule.kept ?? []).map(({ before }) => before))
    for (const { batch } of mine) {
      const behind = mine.filter((other) => other.batch.base >= batch.end)
      const bytes = new Map(behind.map((other) => [other.batch.base, other.batch.bytes]))
      const bytesBehind = [...bytes.values()].reduce((sum, one) => sum + one, 0)
      const goes =
        (policy.maxAgeMs !== null && batch.timeMs + policy.maxAgeMs <= rules.nowMs) ||
        (policy.maxBytes !== null && bytesBehind >= policy.maxBytes) ||
        (policy.maxCount !== null && behind.length >= policy.maxCount)
      if (goes) floor = Math.max(floor, batch.end)
    }
    return floor
  }
}

/** The floor of a policy for one of its topics. */
function floorOf(topic: string, rule: CleaningRules['rules'][number] | undefined): number {
  const kept = (rule?.kept ?? []).filter(({ filter }) => topicMatches(filter, topic))
  return Math.min(rule?.before ?? 0, ...kept.map(({ before }) => before))
}

export function sameKey(a: TwinRecord, b: TwinRecord): boolean {
  if (a.topic !== b.topic || a.key === null || b.key === null) return false
  return keyName(a) === keyName(b)
}

/** Topic and key as one text. Text and bytes never give the same key. */
function keyName({ topic, key }: TwinRecord): string {
  return typeof key === 'string' ? `${topic} text ${key}` : `${topic} bytes ${[...(key ?? [])]}`
}
