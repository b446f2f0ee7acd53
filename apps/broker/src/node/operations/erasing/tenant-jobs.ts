import type { Consequence } from '@gomq/api'
import type { Broker } from '../../../broker.js'
import { ERASED_TENANT_JOBS_MAX } from '../../../limits.js'
import { LongWork } from '../long-work.js'
import { covers } from './wanted.js'

/**
 * The offsets of a tenant's jobs in the queues of a filter, and the jobs that are `left` for another request. A message
 * does not tell its tenant, so only kept jobs are found.
 */
export async function jobsOfTenant(
  broker: Broker,
  filter: string,
  tenant: string,
): Promise<{ readonly offsets: readonly number[]; readonly left: readonly Consequence[] }> {
  const [work, offsets] = [new LongWork(), [] as number[]]
  let count = 0
  for (const offset of broker.listing.offsetsOfTenant(tenant, (group) => covers(filter, group))) {
    if (work.isPauseDue) await work.pause()
    if (offset === undefined) continue
    if (offsets.length < ERASED_TENANT_JOBS_MAX) offsets.push(offset)
    else count++
  }
  const reason = `one request erases ${ERASED_TENANT_JOBS_MAX} jobs of a tenant; erase again`
  return { offsets, left: [{ fate: 'kept', noun: 'job', count, reason }] }
}
