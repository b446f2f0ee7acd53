import { topicMatches } from '@gomq/protocol'
import { messageValue } from '../checker.js'
import type { Delivered, History, Report } from '../history.js'
import type { Dispatch, GroupHistory, Word } from './group-history.js'
import { isOfGroup, keyIn, letterValue, tenantIn } from './group-plan.js'

/** Milliseconds by which the broker and a member may disagree about when a connection ended. */
const SILENCE_SLACK_MS = 400

/** Everything known about one message of a group. */
interface MessageLife {
  readonly message: Delivered
  readonly dispatches: Dispatch[]
  readonly words: Word[]
  /** The members' answers after which the message is certainly done. */
  readonly ends: Word[]
  /** The answers in {@link ends} that completed the message. The others may have come when it was already done. */
  readonly ownEnds: Word[]
}

/** Checks what members of groups did and saw against the guarantees for each message. */
export function checkGroups(history: History, groups: readonly GroupHistory[], report: Report): void {
  const stored = new Map(history.readBack.filter(({ value }) => isOfGroup(value)).map((each) => [each.value, each]))
  for (const group of groups) {
    if (group.plan.isHurried) {
      checkHurried(group, report)
      continue
    }
    const messageLives = livesOf(group, history, stored)
    for (const stray of group.strays) report('a client acknowledges its own messages', stray)
    for (const word of group.words) checkWord(group, word, stored, report)
    for (const life of messageLives.values()) checkLife(group, life, report)
    checkLosses(group, report)
    checkLetters(group, messageLives, history, report)
    if (group.plan.settings.orderBy === 'key') checkKeys(group, messageLives, history, report)
    if (group.plan.settings.tenants) checkTenants(group, messageLives, report)
  }
}

/**
 * Checks a group whose messages may be removed or expire. A message may disappear only as long as no member has failed
 * on it. A message that is done must not be delivered again.
 */
function checkHurried({ plan, words, dispatches, dead }: GroupHistory, report: Report): void {
  const ends = new Map<number, number>()
  const letters = new Set(dead.map(({ offset }) => offset))
  for (const { offset, said, outcome, settledMs } of words)
    if (said === 'done' && outcome !== 'fail') ends.set(offset, outcome === 'ok' ? settledMs : Number.POSITIVE_INFINITY)
  for (const { offset, said, outcome } of words)
    if ((said === 'retry' || said === 'dead') && outcome === 'ok' && !ends.has(offset) && !letters.has(offset))
      report('every message is done or dead', `a member has failed on offset ${offset} in ${plan.name}, and it is gone`)
  for (const { member, offset, sentMs } of dispatches)
    if (sentMs > (ends.get(offset) ?? Number.POSITIVE_INFINITY))
      report('done is final', `${member} was handed offset ${offset} in ${plan.name} after it was done`)
}

function livesOf(
  group: GroupHistory,
  { readBack, erasures }: History,
  stored: ReadonlyMap<string, Delivered>,
): Map<number, MessageLife> {
  const messageLives = new Map<number, MessageLife>()
  const { filters, ackTimeoutMs } = group.plan.settings
  for (const message of [...group.messages.values(), ...readBack])
    if (!erasures.has(message.offset) && filters.some((filter) => topicMatches(filter, message.topic)))
      messageLives.set(message.offset, { message, dispatches: [], words: [], ends: [], ownEnds: [] })
  for (const dispatch of group.dispatches) messageLives.get(dispatch.offset)?.dispatches.push(dispatch)
  for (const word of group.words) {
    const life = messageLives.get(word.offset)
    life?.words.push(word)
    const isKnown = word.result === null ? word.outcome === 'ok' : stored.has(word.result)
    if (life === undefined || word.said !== 'done' || !isKnown) continue
    life.ends.push(word)
    // If the member was unreachable for about the ack timeout before the broker replied, the reply only proves that the
    // message is done. Another member may have completed it.
    const reachedMs = Math.max(word.heardMs, dispatchOf(word, life.dispatches)?.sentMs ?? 0)
    const isOwn = word.result !== null || word.settledMs - reachedMs < (ackTimeoutMs ?? 0) - SILENCE_SLACK_MS
    if (isOwn) life.ownEnds.push(word)
  }
  return messageLives
}

/** Checks that the result of a transaction is stored only if the transaction has succeeded. */
function checkWord(
  { plan }: GroupHistory,
  { member, offset, result, outcome }: Word,
  stored: ReadonlyMap<string, Delivered>,
  report: Report,
): void {
  if (outcome === 'pending') report('every promise settles', `${member} said something of ${offset} in ${plan.name}`)
  if (result === null) return
  if (outcome === 'ok' && !stored.has(result)) report('transactions are whole', `${result} was stored and is gone`)
  if (outcome === 'fail' && stored.has(result)) report('transactions are whole', `${result} was refused and is stored`)
}

function checkLife(
  { plan, redrivenMs }: GroupHistory,
  { message, dispatches, words, ends, ownEnds }: MessageLife,
  report: Report,
): void {
  const what = `offset ${message.offset} (${message.value}) in ${plan.name}`
  if (!words.some(({ said, outcome }) => said === 'done' && outcome !== 'fail'))
    report('every message is done or dead', `nobody has done ${what}; it was dispatched ${dispatches.length} times`)
  if (ownEnds.length > 1)
    report('a message is done once', `${what} was done by ${ownEnds.map(({ member }) => member).join(' and ')}`)
  const endMs = Math.min(...ends.filter(({ outcome }) => outcome === 'ok').map(({ settledMs }) => settledMs))
  for (const { member, attempt, sentMs } of dispatches) {
    if (sentMs > endMs) report('done is final', `${member} was handed ${what} after it was done`)
    if (attempt > plan.settings.maxAttempts) report('attempts are right', `${what} came for the ${attempt}. time`)
    const sinceMs = sentMs < redrivenMs ? 0 : redrivenMs
    const failed = words.filter(
      ({ said, outcome, saidMs, settledMs }) =>
        said === 'retry' && outcome === 'ok' && saidMs >= sinceMs && settledMs < sentMs,
    )
    // A member that timed out and the next member may both fail in the same attempt. That counts as one failure.
    const failures = new Set(failed.map((word) => dispatchOf(word, dispatches)?.attempt ?? word)).size
    if (attempt <= failures)
      report('attempts are right', `${member} was handed ${what} as attempt ${attempt}, and ${failures} had failed`)
  }
}

/** The delivery to which a member's answer refers; undefined if unknown. */
function dispatchOf({ member, saidMs }: Word, dispatches: readonly Dispatch[]): Dispatch | undefined {
  return dispatches.findLast((dispatch) => dispatch.member === member && dispatch.sentMs <= saidMs)
}

/** Checks that a member keeps its messages unless it cannot be reached for about `ackTimeoutMs`. */
function checkLosses({ plan, losses }: GroupHistory, report: Report): void {
  const silenceMsMin = (plan.settings.ackTimeoutMs ?? 0) - SILENCE_SLACK_MS
  for (const { member, offset, silenceMs } of losses)
    if (silenceMs < silenceMsMin)
      report('members keep their work', `${member} lost ${offset} of ${plan.name} after ${silenceMs} ms of silence`)
}

/**
 * Checks that each dead message has exactly one dead letter. A message may be dead only if a member gave it up, or if
 * it reached `maxAttempts`.
 */
function checkLetters(
  group: GroupHistory,
  messageLives: ReadonlyMap<number, MessageLife>,
  history: History,
  report: Report,
): void {
  const { name, settings } = group.plan
  const dead = new Map(group.dead.map(({ offset, letterOffset }) => [offset, letterOffset]))
  for (const { topic, value, offset: letterOffset } of history.readBack) {
    if (topic !== `dead/${name}`) continue
    const [, offset = '', attempts = ''] = /^work:(\d+) dead in .* after (\d+)$/.exec(value) ?? []
    if (value !== letterValue(name, offset, attempts)) report('dead letters tell their story', `${value} in ${topic}`)
    // The eraser names no copies. So the letter stays, while the group forgets the message.
    if (history.erasures.has(Number(offset))) {
      dead.delete(Number(offset))
      continue
    }
    const life = messageLives.get(Number(offset))
    if (dead.get(Number(offset)) !== letterOffset)
      report('one dead letter for each dead message', `${value} is at ${letterOffset}, and the group does not know it`)
    dead.delete(Number(offset))
    // A QoS 0 message has no life here once it is removed, but the words about it are known.
    const words = group.words.filter((word) => word.offset === Number(offset))
    const wasDeadLettered = words.some(({ said, outcome }) => said === 'dead' && outcome !== 'fail')
    if (!wasDeadLettered && Number(attempts) < settings.maxAttempts)
      report('attempts are right', `${value} died too early`)
    if (life?.ends.some(({ settledMs }) => settledMs < group.redrivenMs))
      report('a message is done once', `${value}, and it was done before`)
  }
  for (const [offset, letterOffset] of dead)
    report('one dead letter for each dead message', `${offset} in ${name} has none at ${letterOffset}`)
}

/** Checks that no member gets a message while an earlier one with the same key is neither done nor dead. */
function checkKeys(
  group: GroupHistory,
  messageLives: ReadonlyMap<number, MessageLife>,
  history: History,
  report: Report,
): void {
  const keys = new Map(
    history.publishes.map(({ publisher, sequence, key }) => [messageValue(publisher, sequence), key]),
  )
  const dead = new Set(group.dead.map(({ offset }) => offset))
  const before = new Map<string, MessageLife>()
  for (const life of [...messageLives.values()].sort((a, b) => a.message.offset - b.message.offset)) {
    const ownKey = keys.get(life.message.value) ?? keyIn(life.message.value)
    if (ownKey === undefined || dead.has(life.message.offset)) continue
    // Equal keys of two tenants do not wait for each other.
    const key = `${tenantIn(group.plan, life.message)} ${ownKey}`
    const earlier = before.get(key)
    before.set(key, life)
    if (earlier === undefined) continue
    const doneMs = Math.min(
      ...earlier.words.filter(({ said, outcome }) => said === 'done' && outcome !== 'fail').map(({ saidMs }) => saidMs),
    )
    for (const { member, sentMs } of life.dispatches)
      if (sentMs < doneMs)
        report('order by key', `${member} was handed ${life.message.offset} before ${earlier.message.offset} was done`)
  }
}

/** Checks that a paused tenant gets no message, and that no tenant has more in work than its limit. */
function checkTenants(
  { plan, pauses }: GroupHistory,
  messageLives: ReadonlyMap<number, MessageLife>,
  report: Report,
): void {
  const { tenants, ackTimeoutMs } = plan.settings
  if (!tenants || plan.isRearranged) return
  const all = [...messageLives.values()].flatMap(({ message, dispatches, words }) =>
    dispatches.map((dispatch) => {
      const word = words.find((each) => each.outcome === 'ok' && dispatchOf(each, dispatches) === dispatch)
      // A member that answers late may have lost the message at any time.
      const isHeld = word !== undefined && word.settledMs - dispatch.sentMs < (ackTimeoutMs ?? 0) - SILENCE_SLACK_MS
      return { ...dispatch, tenant: tenantIn(plan, message), heldToMs: isHeld ? word.saidMs : dispatch.sentMs }
    }),
  )
  for (const { tenant, offset, sentMs } of all) {
    const what = `offset ${offset} of ${tenant} in ${plan.name}`
    if (pauses.some((pause) => pause.tenant === tenant && pause.fromMs < sentMs && sentMs < pause.toMs))
      report('a paused tenant gets nothing', `${what} was dispatched`)
    const held = all.filter((each) => each.tenant === tenant && each.sentMs <= sentMs && sentMs < each.heldToMs)
    const inWork = new Set([offset, ...held.map((each) => each.offset)])
    if (inWork.size > (tenants.inWorkMax || Number.POSITIVE_INFINITY))
      report('a tenant keeps its limit', `with ${what} these were in work: ${[...inWork].join(' ')}`)
  }
}
