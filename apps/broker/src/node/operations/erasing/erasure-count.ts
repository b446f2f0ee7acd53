import type { Consequence } from '@gomq/api'
import { DEAD_LETTER_HEADERS, JobEffect } from '@gomq/engine'
import { type DecodedRecord, isDelayed, isExpired, isOfQueue, publishedTopicOf, topicOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { LongWork } from '../long-work.js'
import { jobConsequences, ofGroup, withEffect } from '../plans/effect.js'
import type { Requester } from '../requester.js'

/** Counts each job and message of an erasure once, however many records it has. */
export class ErasureCount {
  readonly #broker: Broker
  /** The counted messages, and the first offsets of their jobs. */
  readonly #offsets = new Set<number>()
  readonly #rowIds = new Set<number>()
  /** The messages that users can list, and that are no kept jobs. */
  #listed = 0
  #records = 0

  constructor(broker: Broker) {
    this.#broker = broker
  }

  /**
   * Takes a record that the erasure names. Originals must come before their copies.
   * @param batch  undefined: only a job is left of the message
   * @returns false for a dead letter or a further message of something that is counted
   */
  add(offset: number, batch: Uint8Array | undefined, record: DecodedRecord | undefined): boolean {
    const { listing } = this.#broker
    const firstOf = (at: number) => listing.rowIdAt(at) ?? at
    const died = record?.headers?.[DEAD_LETTER_HEADERS.offset]
    if (typeof died === 'string' && this.#offsets.has(firstOf(Number(died)))) return false
    const isOfJob = batch !== undefined && isOfQueue(publishedTopicOf(batch))
    const first = firstOf(isOfJob && typeof record?.origin === 'number' ? record.origin : offset)
    if (this.#offsets.has(first)) return false
    this.#offsets.add(first).add(offset)
    if (listing.rowIdAt(first) !== undefined) this.#rowIds.add(first)
    else if (batch !== undefined && !isOfJob && this.#isListed(batch, offset)) this.#listed++
    return true
  }

  /** Counts what the broker has recorded about a message or a job, and is no copy of it. */
  addRecord(): void {
    this.#records++
  }

  /** What users can list, and what becomes of parents. Must be called before anything is erased. */
  async listed(requester: Requester, filter: string, work: LongWork): Promise<readonly Consequence[]> {
    const jobs = new JobEffect(requester, true)
    await work.finish(this.#broker.listing.eraseJobs(this.#rowIds, jobs))
    const records = {
      fate: 'erased',
      noun: 'record',
      count: this.#records,
      reason: 'results, errors or output',
    } as const
    return withEffect({}, [erasedIn(filter, this.#listed), ...jobConsequences(jobs.consequences), records], true).effect
  }

  #isListed(batch: Uint8Array, offset: number): boolean {
    const { listing } = this.#broker
    if (isDelayed(batch)) return listing.delayedUntil(offset) !== undefined
    return !listing.isDead(topicOf(batch), batch) && !isExpired(batch, this.#broker.nowMs())
  }
}

/**
 * The effect of an erasure with these totals.
 * @param listed  from {@link ErasureCount.listed}; undefined: an earlier release has begun the erasure
 */
export function erasureEffect(
  filter: string,
  { messages, copies }: { readonly messages: number; readonly copies: number },
  listed: readonly Consequence[] | undefined,
): Consequence[] {
  const erased = listed?.filter(({ fate }) => fate === 'erased') ?? []
  const records = erased.find(({ noun }) => noun === 'record')?.count ?? 0
  const rest = erasedIn(filter, messages + records - erased.reduce((sum, { count }) => sum + count, 0))
  return [
    ...erased,
    { ...rest, ...(listed && { reason: 'removed before, but still stored' }) },
    { fate: 'erased', noun: 'copy', count: copies - records },
    ...(listed?.filter(({ fate }) => fate !== 'erased') ?? []),
  ]
}

function erasedIn(filter: string, count: number): Consequence {
  return isOfQueue(filter)
    ? { fate: 'erased', noun: 'job', count, ...ofGroup(filter) }
    : { fate: 'erased', noun: 'message', count, of: 'topic', owner: filter }
}
