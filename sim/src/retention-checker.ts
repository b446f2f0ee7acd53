import { filtersOverlap, topicMatches } from '@gomq/protocol'
import type { History, Report, SubscriptionLife } from './history.js'
import type { Losses } from './losses.js'

/** Checks the guarantees of retention, in addition to {@link Losses.mayBeGone} for single messages. */
export function checkRetention(history: History, losses: Losses, report: Report): void {
  checkResurrections(history, losses, report)
  for (const life of history.lives) {
    checkMissed(history, life, report)
    if (life.durable === null) checkReported(life, losses, report)
  }
}

/** Checks that a reader of the whole log never ends with a value that a tombstone has deleted. */
function checkResurrections(history: History, losses: Losses, report: Report): void {
  const last = new Map<string, number>()
  for (const message of history.readBack) {
    const call = losses.callOf(message)
    if (call !== undefined && call.key !== null) last.set(`${call.topic} ${call.key}`, message.offset)
  }
  for (const [key, offset] of losses.tombstones()) {
    const seen = last.get(key)
    if (seen !== undefined && seen < offset)
      report('no key comes back', `${key} is at ${seen}, and its tombstone at ${offset} is gone`)
  }
}

/**
 * Checks that the broker reports no missed messages for topics without policies. Skipped once any policy was removed:
 * the broker then remembers only up to which offset it has removed messages, and not their topics.
 */
function checkMissed({ policies }: History, life: SubscriptionLife, report: Report): void {
  const isGoverned = policies.some(
    ({ filter, policy }) => policy === null || life.filters.some((each) => filtersOverlap(each, filter)),
  )
  if (!isGoverned && life.missed.length > 0)
    report('nothing is missed without a policy', `${life.subscriber} missed ${life.missed.join('; ')}`)
}

/**
 * Checks that the broker reports every message that was published after a subscription started and removed before
 * delivery. The report must arrive before later messages. It may be lost if the connection breaks.
 */
function checkReported(life: SubscriptionLife, losses: Losses, report: Report): void {
  if (life.connections > 1) return
  const seen = new Set<number>(life.delivered.map(({ offset }) => offset))
  const end = life.delivered.reduce((max, { offset }) => Math.max(max, offset), -1)
  for (const message of losses.known.values()) {
    const { offset, topic } = message
    if (offset > end || seen.has(offset) || !life.filters.some((filter) => topicMatches(filter, topic))) continue
    if (losses.mayBeErased(offset) || losses.isTransient(message)) continue
    const call = losses.callOf(message)
    const isByFloor = losses.policiesOf(topic).every(({ isCompacted }) => !isCompacted)
    if (call === undefined || call.isRetained || call.calledMs <= life.subscribedMs || !isByFloor) continue
    if (!life.missed.some(([from, to]) => from <= offset && offset < to))
      report('what is missed is told', `${life.subscriber} did not get offset ${offset} and was not told so`)
  }
}
