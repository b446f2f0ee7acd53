import type { QueueInfo, Trouble } from '@gomq/api'
import { isDueWait } from '@gomq/protocol'
import { useMemo } from 'preact/hooks'
import { askAllPages, call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { bySubject } from '../headline.js'
import { byLevel } from '../level.js'
import { type Polled, usePolled } from '../poll.js'
import { type Health, healthOf } from './health.js'

/** A queue in a list. */
export interface QueueRow extends QueueInfo, Health {
  /** The longest wait of a job that is due or has failed; undefined: there is no such job. */
  readonly waitedMs: number | undefined
}

/** All queues, by their need of attention and then by name. It takes one request for each 1,000. */
export function useQueueRows(troubles: readonly Trouble[] | undefined): Polled<readonly QueueRow[]> {
  const queues = usePolled(call('listQueues', { limit: 1000, recent: true }), undefined, askAllPages)
  const answer = useMemo(() => {
    const nowMs = brokerNowMs()
    const byGroup = new Map(bySubject(troubles ?? []).map((ofOne) => [ofOne[0]!.group, ofOne]))
    return queues.answer?.items
      .map((queue) => {
        const oldest = queue.waits?.find((wait) => isDueWait(wait) || wait.reason === 'retry')
        return {
          ...queue,
          ...healthOf(queue, byGroup.get(queue.group) ?? [], nowMs),
          waitedMs: oldest && nowMs - oldest.since,
        }
      })
      .sort(byLevel)
  }, [queues.answer, troubles])
  return { ...queues, answer }
}
