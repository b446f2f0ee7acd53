import { performance } from 'node:perf_hooks'
import type { ScrubStatus } from '@gomq/api'
import { GomqError } from '@gomq/protocol'
import { sleep } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'

/** How often a wait looks at the brokers, in ms. */
const CHECK_MS = 20

/** How long it waits for a broker that does not run, and for one that does. The leader is not told why one fails. */
const GONE_MS_MAX = 20_000
const WAIT_MS_MAX = 600_000

/** How far the brokers are with a request for a scrub; the last one by default. */
export function scrubStatus(broker: Broker, requestAt: number = broker.scrubs.requestAt): ScrubStatus {
  const { brokers: known, replicas } = broker.cluster
  const isRequested = requestAt > 0
  const brokers = known.map(({ id, role, scrubbedTo = 0 }) => ({
    id,
    isDone: isRequested && (id === broker.id && role !== 'gone' ? broker.scrubs.scrubbedTo : scrubbedTo) >= requestAt,
  }))
  return { isRequested, isDone: brokers.length >= replicas && brokers.every(({ isDone }) => isDone), brokers }
}

/**
 * Waits until all brokers have carried out a request for a scrub.
 *
 * @param hasWaited  an earlier call has waited in vain, so this one only checks
 * @returns a text for each broker for which it has waited in vain
 * @throws GomqError NO_LEADER
 */
export async function awaitScrub(broker: Broker, requestAt: number, hasWaited: boolean): Promise<string[]> {
  for (const fromMs = performance.now(); ; await sleep(CHECK_MS)) {
    if (broker.state !== 'serving')
      throw new GomqError('NO_LEADER', 'this broker no longer leads; the next one goes on')
    const { isDone, brokers } = scrubStatus(broker, requestAt)
    if (isDone) return []
    const left = brokers.filter((each) => !each.isDone).map(({ id }) => id)
    const isGone = (id: string) => broker.cluster.brokers.some((each) => each.id === id && each.role === 'gone')
    if (!hasWaited && performance.now() - fromMs < (left.every(isGone) ? GONE_MS_MAX : WAIT_MS_MAX)) continue
    if (left.length === 0) return ['a broker of the cluster is missing, and its files may have them']
    return left.map((id) => `the files of ${id} may have them (${isGone(id) ? 'it does not run' : 'see its log'})`)
  }
}
