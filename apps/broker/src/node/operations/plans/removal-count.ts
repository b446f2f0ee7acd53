import type { Consequence, LostWork, Unfinished } from '@gomq/api'
import { maySeeGroup, type Removal, type Tally } from '@gomq/engine'
import { GomqError, type Offset, queueOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { clientMatcher } from '../clients/client-filter.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { jobConsequences, ofGroup } from './effect.js'

/** Bytes of one read of the log. */
const READ_BYTES = 256 * 1024

/** The time for which a plan counts, so that an urgent change does not wait long for its numbers. */
export const COUNTING_MS = 5_000

/** What a removal takes. */
export interface RemovalCount extends Required<LostWork> {
  readonly effect: Consequence[]
  /** Size of the messages that go. */
  readonly bytes: number
  /** The messages below a policy's floor that stay. */
  readonly spared: Readonly<Record<'retained' | 'batched', number>>
}

/**
 * Reads the log for what a removal takes.
 * @param fate   of the unfinished messages of groups
 * @param endMs  when to stop, by the broker's clock. The counts are then lower bounds
 */
export async function countRemoval(
  broker: Broker,
  requester: Requester,
  removal: Removal,
  fate: 'lost' | 'skipped',
  endMs: number = broker.nowMs() + COUNTING_MS,
): Promise<RemovalCount> {
  const tally = broker.listing.tallyOf(requester, removal)
  const isExact = (await readInto(tally, broker, endMs)) && tally.isExact
  const bound = isExact ? {} : ({ bound: 'at least' } as const)
  // The jobs that name a missing group are all of the topic that goes.
  const shown = (group: string) => (maySeeGroup(requester, broker.listing.filtersOf(group) ?? []) ? group : null)
  const maySeeClient = clientMatcher(requester, {})
  const { seen, hidden, delayed } = tally.stored
  const removed = { fate: 'removed', noun: 'message', of: 'topic', owner: removal.name, ...bound } as const
  const reason = removal.of === 'filters' && { reason: 'their topics leave it, and may return within a week' }
  const lost = ({ count, running }: Tally) => ({ fate, count, ...bound, ...(running > 0 && { running }), ...reason })
  const effect: Consequence[] = []
  if (removal.of === 'topic' || removal.of === 'policy') {
    const { filters } = tally.reach
    const isOwn = removal.of === 'topic' || filters!.every((filter) => filter === removal.name)
    const owner = isOwn ? removal.name : filters!.length === 1 && requester.maySee(filters![0]!) ? filters![0]! : null
    effect.push({ ...removed, owner, state: 'stored', count: seen.count })
  }
  if (hidden.count > 0) effect.push({ ...removed, owner: null, bound: 'at least', count: 0 })
  if (delayed.count > 0) effect.push({ ...removed, state: 'delayed', count: delayed.count })
  const unfinished = new Map<string | null, Unfinished>()
  for (const [name, own] of tally.byGroup) {
    if (own.count === 0) continue
    const group = shown(name)
    const queue = group === null ? null : (queueOf(group) ?? null)
    const { count = 0, running = 0 } = unfinished.get(group) ?? {}
    unfinished.set(group, { group, queue, count: count + own.count, running: running + own.running })
    effect.push({ ...lost(own), noun: queue === null ? 'message' : 'job', state: 'unfinished', ...ofGroup(group) })
  }
  if (effect.length === 0 && !isExact)
    effect.push({ fate, noun: 'message', count: 0, ...bound, state: 'unfinished', ...ofGroup(removal.name) })
  for (const [name, own] of tally.deadByGroup)
    effect.push({ ...lost(own), noun: 'dead letter', ...ofGroup(shown(name)) })
  for (const [subscription, own] of tally.bySubscription) {
    if (own.count === 0) continue
    const owner = maySeeClient(subscription) ? subscription.clientId : null
    effect.push({ ...lost(own), noun: 'message', state: 'unread', of: 'subscriber', owner })
  }
  return {
    effect: [...effect, ...jobConsequences(tally.parents.consequences)],
    unfinished: [...unfinished.values()].sort((a, b) => b.count - a.count),
    isExact,
    bytes: tally.bytes,
    spared: tally.spared,
  }
}

/** @returns whether it has read all */
async function readInto(
  tally: ReturnType<Broker['listing']['tallyOf']>,
  broker: Broker,
  endMs: number,
): Promise<boolean> {
  const { from, to, filters, wants } = tally.reach
  const work = new LongWork()
  await work.finish(tally.findSubscriptions())
  for (let at = from; at < to; await work.pause()) {
    at = Math.max(at, broker.logStartOffset)
    const asked = { from: at as Offset, bytesMax: READ_BYTES, wants, ...(filters && { filters }) }
    const read = await broker.read(asked).catch((error) => {
      // Retention has moved the start of the log meanwhile.
      if (GomqError.from(error).code === 'OFFSET_OUT_OF_RANGE' && broker.logStartOffset > at) return undefined
      // Damage must not keep an operator from removing it.
      if (GomqError.from(error).code === 'CORRUPT_BATCH') return null
      throw error
    })
    if (read === null) return false
    for (const batch of read?.batches ?? []) {
      for (const _ of tally.add(batch)) if (work.isPauseDue) await work.pause()
      if (!work.isPauseDue) continue
      if (broker.nowMs() >= endMs) return false
      await work.pause()
    }
    at = read?.nextOffset ?? broker.logStartOffset
    if (at < to && broker.nowMs() >= endMs) return false
  }
  return true
}
