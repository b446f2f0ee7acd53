import type { LostWork, PurgeResult, Unfinished } from '@gomq/api'
import type { GroupView } from '@gomq/engine'
import { maySeeGroup, type Removal } from '@gomq/engine'
import { GomqError, type Offset, queueOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { countsOf, openCountOf } from '../jobs/queue-handlers.js'
import { LagCounter } from '../lag-counter.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { groupBacklog } from './group-json.js'

/** Bytes of one read of the log. */
const READ_BYTES = 256 * 1024
/** Bytes read for one answer, and its steps: one for each batch and group, or key. They bound its time to seconds. */
const COUNTED_BYTES_MAX = 512 * 1024 * 1024
const STEPS_MAX = 2_000_000

/** The unfinished work that a removal would take, by group. */
export async function lostWork(broker: Broker, requester: Requester, removal: Removal): Promise<Required<LostWork>> {
  const tally = broker.listing.tallyOf(removal)
  const { from, to, ...topics } = tally.range
  const work = new LongWork()
  let [at, bytes, steps] = [from as number, 0, 0]
  while (at < to && bytes < COUNTED_BYTES_MAX && steps < STEPS_MAX) {
    at = Math.max(at, broker.logStartOffset)
    const read = await broker.read({ from: at as Offset, bytesMax: READ_BYTES, ...topics }).catch((error) => {
      // Retention has moved the start of the log meanwhile.
      if (GomqError.from(error).code === 'OFFSET_OUT_OF_RANGE' && broker.logStartOffset > at) return undefined
      throw error
    })
    for (const batch of read?.batches ?? []) {
      bytes += batch.byteLength
      for (const _ of tally.add(batch)) {
        steps++
        if (work.isPauseDue) await work.pause()
      }
    }
    at = read?.nextOffset ?? broker.logStartOffset
    if (work.isPauseDue) await work.pause()
  }
  const hidden = { group: null, queue: null, count: 0, running: 0 }
  const unfinished: Unfinished[] = []
  for (const [group, { count, running }] of tally.byGroup) {
    // The jobs that name a missing group are all of the topic that goes.
    if (maySeeGroup(requester, broker.listing.filtersOf(group) ?? []))
      unfinished.push({ group, queue: queueOf(group) ?? null, count, running })
    else Object.assign(hidden, { count: hidden.count + count, running: hidden.running + running })
  }
  if (hidden.count > 0) unfinished.push(hidden)
  return { unfinished: unfinished.sort((a, b) => b.count - a.count), isExact: at >= to && tally.isExact }
}

/** What a purge of the group would take. */
export async function purgedWork(
  broker: Broker,
  requester: Requester,
  view: GroupView,
): Promise<Omit<PurgeResult, 'name'>> {
  const { name: group } = view
  const queue = queueOf(group) ?? null
  const result = (count: number, running: number, isExact: boolean) => ({
    purged: count,
    isExact,
    unfinished: count === 0 ? [] : [{ group, queue, count, running }],
  })
  if (queue !== null) {
    const counts = await countsOf(broker, requester, { group })
    return result(openCountOf(counts), counts.inWork, true)
  }
  const { unfinished, isExact } = await lostWork(broker, requester, { of: 'group', name: group })
  if (isExact) return result(unfinished[0]?.count ?? 0, unfinished[0]?.running ?? 0, true)
  // The index of the log counts faster, but may include messages that were cancelled.
  const { lag } = await groupBacklog(view, new LagCounter(broker))
  return result(lag + view.waiting + view.inWork + (view.unpublishedJobs ?? 0), broker.listing.runningIn(group), false)
}
