import { JOB_WAIT_REASONS, type JobWaitFacts, type QueueWait } from '@gomq/protocol'

/** Number of tenants or kinds that are named for one reason, if there are more. */
const NAMED_MAX = 5

/** Jobs that wait alike, with the row id and the wait of the oldest. */
export interface CountedWait extends JobWaitFacts, Pick<QueueWait, 'count' | 'others'> {
  readonly rowId: number
}

/** Adds up waits by reason, tenant and kind. For each reason, all but the largest tenants or kinds share one entry. */
export function countWaits(waits: readonly CountedWait[]): CountedWait[] {
  return splitBy(waits, causeOf).flatMap((ofCause) => {
    const unnamed = ofCause.filter(({ others }) => others !== undefined)
    const named = splitBy(
      ofCause.filter(({ others }) => others === undefined),
      ({ tenant, kind }) => tenant ?? kind,
    )
      .map(sumOf)
      .sort((a, b) => b.count - a.count)
    if (named.length <= NAMED_MAX + 1 && unnamed.length === 0) return named
    const { tenant, kind, used, ...rest } = sumOf([...named.splice(NAMED_MAX), ...unnamed])
    return [...named, { ...rest, others: kind === undefined ? 'tenants' : 'kinds' }]
  })
}

/** A number that is equal for waits that share an entry, or differ only in their tenant or kind. */
export function causeOf(wait: JobWaitFacts): number {
  const { reason, tenant, kind, postponements, isIsolating, rate, isPlanned, heldBy, willFail } = wait
  // A key or a name always has a holder, even if the job does not know it. Other holders have failed or are cancelled.
  const isHeldByEnded = heldBy !== undefined && reason !== 'key' && reason !== 'name'
  const isSpecial = (tenant ?? kind ?? postponements ?? isIsolating) !== undefined
  const flags = [isSpecial, rate !== undefined, isPlanned === true, isHeldByEnded, willFail === true]
  return flags.reduce((cause, flag) => 2 * cause + Number(flag), JOB_WAIT_REASONS.indexOf(reason))
}

function sumOf(waits: readonly CountedWait[]): CountedWait {
  // Each postponement begins a new wait, so their number shows which job has waited longest.
  const oldest = waits.reduce((a, b) =>
    ((b.postponements ?? 0) - (a.postponements ?? 0) || a.since - b.since) > 0 ? b : a,
  )
  return { ...oldest, count: waits.reduce((sum, { count }) => sum + count, 0) }
}

function splitBy(waits: readonly CountedWait[], nameOf: (wait: CountedWait) => unknown): CountedWait[][] {
  return [...Map.groupBy(waits, nameOf).values()]
}
