import { topicMatches } from '@gomq/protocol'
import { messageValue } from './checker.js'
import type { Delivered, History, PublishCall, Report, SubscriptionLife } from './history.js'

/** Describes a reset of the data directory to an earlier state. */
export interface Restoration {
  /** True for a backup restored with GoMQ's tools, false for a volume snapshot. */
  readonly isBackup: boolean
  readonly replacedMs: number
}

/**
 * Checks the guarantees after a reset. Messages stored after the copy was made are lost, even acknowledged ones. But a
 * client that keeps running must not skip a new message as a duplicate of a lost one.
 */
export function checkRestored(history: History, { isBackup, replacedMs }: Restoration, report: Report): void {
  const fresh = history.publishes.filter(
    ({ calledMs, outcome, isLogged }) => calledMs > replacedMs && outcome === 'ok' && isLogged,
  )
  const stored = new Set(history.readBack.map(({ value }) => value))
  for (const call of fresh) if (!stored.has(nameOf(call))) report('no lost write', `${nameOf(call)} is gone`)
  for (const lives of readers(history)) {
    const got = new Set(lives.flatMap(({ delivered }) => delivered.map(({ value }) => value)))
    const sinceMs = Math.min(...lives.map(({ subscribedMs }) => subscribedMs))
    for (const call of fresh)
      if (call.calledMs > sinceMs && !got.has(nameOf(call)) && matches(lives[0]!, call.topic))
        report('new messages are no repetitions', `${lives[0]!.subscriber} was never handed ${nameOf(call)}`)
  }
  if (isBackup) checkOffsets(history, report)
}

/**
 * Subscriptions that must have received every message: all processes of a durable subscriber together, or an ephemeral
 * subscription that lasted to the end.
 */
function readers({ lives }: History): SubscriptionLife[][] {
  const byIdentity = new Map<string, SubscriptionLife[]>()
  for (const life of lives) {
    if (life.durable === null && !life.isDrained) continue
    const identity = life.durable ?? life.subscriber
    byIdentity.set(identity, [...(byIdentity.get(identity) ?? []), life])
  }
  return [...byIdentity.values()]
}

function matches({ filters }: SubscriptionLife, topic: string): boolean {
  return filters.some((filter) => topicMatches(filter, topic))
}

/** Checks that an offset is only ever used for one message, even if that message was lost. */
function checkOffsets(history: History, report: Report): void {
  const named = new Map<number, string>()
  const take = (offset: number, value: string) => {
    if (offset < 0) return
    const before = named.get(offset)
    if (before !== undefined && before !== value)
      report('an offset names one message', `offset ${offset} was ${before}, and then ${value}`)
    named.set(offset, value)
  }
  const takeAll = (delivered: readonly Delivered[]) => {
    for (const { offset, value } of delivered) take(offset, value)
  }
  for (const call of history.publishes) if (call.outcome === 'ok') take(call.offset, nameOf(call))
  for (const { delivered } of history.lives) takeAll(delivered)
  takeAll(history.readBack)
}

function nameOf({ publisher, sequence }: PublishCall): string {
  return messageValue(publisher, sequence)
}
