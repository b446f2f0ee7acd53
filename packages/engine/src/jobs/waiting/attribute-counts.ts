import type { JobTraits } from '@gomq/protocol'
import { JOB_SAMPLE_MAX } from '../../limits.js'
import type { JobAttributes } from '../../state/jobs/job.js'
import type { Jobs } from '../../state/jobs/jobs.js'
import { type CountedWait, causeOf } from './wait-counts.js'

/** With fewer hits, the sample says little about the jobs with some attributes. */
const RARE_HITS = 4

/** Sampled jobs of one {@link JobAttributes}, and the true number of jobs that they stand for together. */
interface Share {
  readonly waits: CountedWait[]
  count: number
}

/**
 * Corrects a sample of a list with the true number of jobs of each {@link JobAttributes}. Scaling alone would overlook
 * a rare kind or tenant, or credit it with the jobs of its neighbours.
 */
export class AttributeCounts {
  readonly #counts: ReadonlyMap<JobAttributes, { readonly count: number }>
  readonly #jobs: Jobs
  /** Whether the sample has each of the queue's kinds. */
  #hasAllNames = true
  #hasAllAttributes = true

  constructor(counts: ReadonlyMap<JobAttributes, { readonly count: number }>, jobs: Jobs) {
    this.#counts = counts
    this.#jobs = jobs
  }

  /**
   * The attributes of which more jobs must join the sample: those that it has hardly hit, and some of the others.
   * @param sample  row ids, each with the number of jobs that it stands for
   * @param size  the size that the sample was meant to have
   */
  rareIn(sample: ReadonlyMap<number, number>, size: number): JobAttributes[] {
    const sampled = new Map<JobAttributes, number>()
    for (const [rowId, count] of sample) {
      const attributes = this.#jobs.attributesAt(rowId)
      if (attributes !== undefined && this.#counts.has(attributes))
        sampled.set(attributes, (sampled.get(attributes) ?? 0) + Number(count > 1))
    }
    const names = new Set([...sampled.keys()].map((attributes) => this.#traitsOf(attributes).kind))
    const [named, others]: [JobAttributes[], JobAttributes[]] = [[], []]
    for (const attributes of this.#counts.keys()) {
      if (sampled.has(attributes)) continue
      const name = this.#traitsOf(attributes).kind
      const chosen = names.has(name) ? others : named
      if (chosen.length < (chosen === named ? JOB_SAMPLE_MAX : size) / 2) {
        chosen.push(attributes)
        names.add(name)
      } else if (chosen === named) this.#hasAllNames = false
    }
    this.#hasAllAttributes = sampled.size + named.length + others.length === this.#counts.size
    return [
      ...[...sampled].flatMap(([attributes, hits]) => (hits < RARE_HITS ? [attributes] : [])),
      ...named,
      ...others,
    ]
  }

  /** Whether the sample has all attributes, and these waits of it differ only where the attributes do. */
  explain(waits: readonly CountedWait[]): boolean {
    const byAttributes = Map.groupBy(waits, ({ rowId }) => this.#jobs.attributesAt(rowId))
    return this.#hasAllAttributes && byAttributes.values().every((own) => new Set(own.map(causeOf)).size === 1)
  }

  /** Gives the waits of the sample their counts. A tenant or a kind gets only jobs that have its name. */
  weigh(waits: readonly CountedWait[]): CountedWait[] {
    const shares = new Map<JobAttributes, Share>()
    const [byPause, byKind, byTenant] = [0, 1, 2].map(() => new Map<string, Share>())
    for (const wait of waits) {
      const attributes = this.#jobs.attributesAt(wait.rowId)!
      const share = shares.get(attributes) ?? { waits: [], count: this.#counts.get(attributes)?.count ?? 0 }
      shares.set(attributes, share)
      share.waits.push(wait)
      if (wait.kind !== undefined) byKind!.set(wait.kind, share)
      if (wait.tenant !== undefined) (wait.reason === 'pause' ? byPause : byTenant)!.set(wait.tenant, share)
    }
    let unknown = 0
    for (const [each, { count }] of this.#counts) {
      if (shares.has(each)) continue
      const { tenant = '', kind = '' } = this.#traitsOf(each)
      // In the order in which the reasons apply.
      const alike = byPause!.get(tenant) ?? byKind!.get(kind) ?? byTenant!.get(tenant)
      if (alike === undefined) unknown += count
      else alike.count += count
    }
    const known = [...shares.values()].flatMap(divide)
    return unknown === 0 ? known : [...known, ...this.#guess([...shares.values()], unknown)]
  }

  /**
   * Waits for the jobs that nothing in the sample resembles. They follow the rare attributes that the sample has hit.
   */
  #guess(shares: readonly Share[], count: number): CountedWait[] {
    const rare = shares.flatMap((share) => share.waits.filter((wait) => wait.count > share.count))
    const models = (rare.length > 0 ? rare : shares.flatMap(({ waits }) => waits)).filter(
      ({ kind }) => kind === undefined || !this.#hasAllNames,
    )
    return spread(models, count)
      .filter((wait) => wait.count > 0)
      .map((wait) => {
        if (wait.kind !== undefined) return { ...wait, others: 'kinds' }
        return wait.tenant === undefined ? wait : { ...wait, others: 'tenants' }
      })
  }

  #traitsOf(attributes: JobAttributes): JobTraits {
    return this.#jobs.sharedAttributes.traitsOf(attributes)
  }
}

/** Each job counts for itself, and for a part of those that are not sampled. */
function divide({ waits, count }: Share): CountedWait[] {
  // A job that a worker has fetched says nothing about the next ones.
  const isRare = waits.filter((wait) => wait.count > 1).length <= RARE_HITS
  const weighed = waits.map((wait) => (isRare && wait.worker !== undefined ? { ...wait, count: 1 } : wait))
  return spread(weighed, Math.max(0, count - waits.length)).map((wait) => ({ ...wait, count: wait.count + 1 }))
}

/** Divides `total` among waits, by the number of further jobs that each stands for; if there are none, evenly. */
function spread(waits: readonly CountedWait[], total: number): CountedWait[] {
  const further = waits.reduce((sum, { count }) => sum + count - 1, 0)
  let [reached, given] = [0, 0]
  return waits.map((wait) => {
    reached += further > 0 ? wait.count - 1 : 1
    const count = Math.round((total * reached) / (further || waits.length)) - given
    given += count
    return { ...wait, count }
  })
}
