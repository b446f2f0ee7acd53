import type { TopicReader } from '../operations/topic-explanation.js'

/** Age of the oldest message that a reader has not got or not acknowledged; undefined if there is none. */
export function oldestSecOf(
  reader: Partial<Pick<TopicReader, 'lag' | 'unacked' | 'lagSec' | 'unackedSec'>>,
): number | undefined {
  const { lag = 0, unacked, lagSec, unackedSec = 0 } = reader
  return lagSec !== undefined && (lag > 0 || unacked) ? Math.max(lagSec, unackedSec) : undefined
}
