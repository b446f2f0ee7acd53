import type { JobHolder } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { GROUP_TOTALS_MAX, TOTALS_PER_MESSAGE_MAX } from '../../limits.js'
import type { Feature, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'
import { deleteOffsets, type Groups } from './groups.js'
import type { CountedTotal, SpentRecord } from './spent-rates.js'

interface TotalsOfGroup {
  /** By offset. The latest change comes last, both here and in each list. */
  readonly totals: Map<number, CountedTotal[]>
  dispatchIdMax: number
}

/**
 * The totals of the attempts at unfinished messages, as far as `SpentRates` includes them. A total outlasts its
 * attempt, because a worker that has no answer to its outcome sends both again. Committed state.
 */
export class CountedTotals implements Feature {
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 224,
      isSkippable: true,
      entries: () => this.#rows(),
      restore: (rows) => this.#add(rows.text(), [rows.number(), rows.number(), rows.number(), rows.number()]),
    },
  ]
  readonly #groups: Groups
  readonly #byGroup = new Map<string, TotalsOfGroup>()

  /** @param groups  gets each record first */
  constructor(groups: Groups) {
    this.#groups = groups
  }

  /** Undefined: the attempt has charged nothing. */
  get(group: string, offset: number, delivery: JobHolder): number | undefined {
    return totalIn(this.#byGroup.get(group)?.totals.get(offset), delivery)
  }

  /** No total of the group has a higher dispatch id. */
  dispatchIdMaxOf(group: string): number {
    return this.#byGroup.get(group)?.dispatchIdMax ?? 0
  }

  apply(record: SpentRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'ratesSpent') {
      const group = this.#groups.get(record.name)
      for (const total of record.totals ?? [])
        if (group?.open.has(total[0]) || group?.waiting.has(total[0])) this.#add(record.name, total)
    } else if (record.kind === 'seekGroup' || record.kind === 'groupProgress') {
      const totals = this.#byGroup.get(record.name)?.totals
      if (totals === undefined) return
      if (record.kind === 'seekGroup') return deleteOffsets(totals, 0, record.position)
      for (const [from, to] of pairsOf(record.done)) deleteOffsets(totals, from, to)
      for (const [offset] of pairsOf(record.dead)) totals.delete(offset)
    }
  }

  #add(name: string, total: CountedTotal): void {
    const group = this.#byGroup.get(name) ?? { totals: new Map(), dispatchIdMax: 0 }
    this.#byGroup.set(name, group)
    group.dispatchIdMax = Math.max(group.dispatchIdMax, total[2])
    addTotal(group.totals, total)
    if (group.totals.size > GROUP_TOTALS_MAX) group.totals.delete(group.totals.keys().next().value!)
  }

  *#rows(): Generator<Row> {
    // A copy, because a total that changes meanwhile would come again.
    for (const [name, { totals }] of this.#byGroup)
      for (const total of [...totals.values()].flat()) yield [name, ...total]
  }
}

/** Adds a total to a table by offset, in place of an earlier one of the same delivery. */
export function addTotal(totals: Map<number, CountedTotal[]>, total: CountedTotal): void {
  const [offset, member, dispatchId] = total
  const others = totals.get(offset)?.filter((each) => each[1] !== member || each[2] !== dispatchId) ?? []
  totals.delete(offset)
  totals.set(offset, [...others, total].slice(-TOTALS_PER_MESSAGE_MAX))
}

/** The total of one delivery among those of its message. */
export function totalIn(totals: readonly CountedTotal[] | undefined, delivery: JobHolder): number | undefined {
  return totals?.find(([, member, dispatchId]) => member === delivery.member && dispatchId === delivery.dispatchId)?.[3]
}
