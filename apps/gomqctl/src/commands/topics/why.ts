import type { FailedAttempt, MessageHistory, MessageInGroup } from '@gomq/api'
import { tenantHoldText } from '@gomq/api'
import type { FailureDetails } from '@gomq/protocol'
import { isOfQueue, jobIdIn } from '@gomq/protocol'
import type { Command } from 'commander'
import { ask } from '../../connecting/admin.js'
import { printable, shellWord, timeText } from '../../output/format.js'
import { print } from '../../output/output.js'
import { distanceText } from '../../output/units.js'
import { addAdminCommand } from '../../program/command.js'
import { parseOffsetOrJob } from '../../program/job-ids.js'
import { parseTopicName } from '../../program/options.js'
import { jobLines } from '../jobs/job-text.js'
import { aboutChildren } from '../jobs/jobs.js'

/** Adds `why`. */
export function addWhy(program: Command): void {
  addAdminCommand(program, 'why', {
    operation: 'getMessageHistory',
    description: 'print where a message is: what each group and subscription has done with it, and what happens next',
    summary: 'tell what has happened to a message, and what happens next',
    help: `
Examples:
  gomqctl why orders/eu 48213                             did billing get it, and why did it fail?
  gomqctl why orders/eu 48213 --json | jq '.groups[] | select(.state != "done")'
`,
    advice: (words) => {
      const word = words.at(-1)
      if (word === undefined || words.length > 2) return undefined
      const search = /^\d+$/.test(word) ? `--offset ${word}` : shellWord(printable(word))
      return `To find the topic and the offset of a message: gomqctl search ${search}`
    },
    action: async ({ call, globals }, given: string, at: number | undefined) => {
      const { topic, offset } =
        at === undefined ? await ask(globals, 'getJob', { id: given }) : { topic: given, offset: at }
      const history = await call({ topic, offset })
      // The job of a queue has no other reader, so a person needs only the job.
      if (history.job && isOfQueue(history.job.group) && process.stdout.isTTY && !globals.json) {
        const job = await ask(globals, 'getJob', { id: history.job.id })
        const advice = job.state === 'dead' ? [`  gomqctl jobs retry ${job.id}   runs it again`] : []
        return print(
          `${[...jobLines(job), ...(await aboutChildren(globals, job)), ...advice].map(printable).join('\n')}\n`,
        )
      }
      await print(`${globals.json ? JSON.stringify(history) : historyText(history, Date.now())}\n`)
    },
  })
    .argument('<topic>', 'the topic, no wildcards; or the id of a job', parseTopicName)
    .argument(
      '[offset]',
      'its offset, as publishing, list and groups dead print it; or the id of a job',
      parseOffsetOrJob,
    )
    .hook('preAction', (why) => {
      if (why.args.length === 1 && jobIdIn(why.args[0]!) === undefined)
        why.error("error: missing required argument 'offset'")
    })
}

/** Why a delayed message no longer waits, if no offset of its delivery is known. */
const DELAY_OUTCOMES: Readonly<Record<NonNullable<MessageHistory['delayOutcome']>, string>> = {
  delivered: 'was delivered; the broker cannot tell at which offset',
  cancelled: 'was cancelled, or its topic was deleted: it is never delivered',
  completed: 'a caller has completed its job',
  replaced: 'a newer message with its id has replaced it',
  unknown: "no longer waits; the broker cannot tell whether it was delivered. 'gomqctl search' may find it",
}

/** The history of a message in sentences, each followed by the command that changes that state. */
export function historyText(history: MessageHistory, nowMs: number): string {
  const lines = [...aboutMessage(history, nowMs)]
  const { groups, subscriptions, hasMoreSubscriptions, deliverAt, gone } = history
  if (history.job !== undefined) lines.push('', ...jobLines(history.job))
  for (const group of groups) lines.push('', ...aboutGroup(group, history, nowMs))
  if (subscriptions.length > 0) lines.push('')
  for (const { clientId, name, state, attached } of subscriptions)
    lines.push(`subscription ${name} of ${clientId}: ${subscriptionWords(state)}${attached ? '' : '; not connected'}`)
  if (hasMoreSubscriptions) lines.push('and more subscriptions: gomqctl subscriptions')
  if (groups.length + subscriptions.length === 0 && deliverAt === null && gone !== 'delivered' && gone !== 'erased')
    lines.push('', 'No consumer group and no durable subscription that you may see reads this topic.')
  return lines.map(printable).join('\n')
}

function* aboutMessage(history: MessageHistory, nowMs: number): Generator<string> {
  const { topic, offset, gone, deliverAt, deliveredOffset, key, storedAt, expiresAt, user, clientId, schedule } =
    history
  yield `${topic} ${offset}${key === null ? '' : `, key ${key}`}`
  if (storedAt !== null) {
    const publisher = [user, clientId && `client ${clientId}`, schedule && `schedule ${schedule}`].filter(Boolean)
    yield `stored ${momentText(storedAt, nowMs)}${publisher.length === 0 ? '' : `, published by ${publisher.join(', ')}`}`
  }
  if (gone === 'expired') yield `expired ${momentText(expiresAt!, nowMs)}: it is not delivered any more`
  else if (gone === 'removed') yield 'removed by a policy or an operator: only groups that have begun it still get it'
  else if (gone === 'delivered' && deliveredOffset != null) {
    yield `it was delayed, and delivered as message ${deliveredOffset}`
    yield `  gomqctl why ${shellWord(topic)} ${deliveredOffset}   shows what happened to it`
  } else if (gone === 'delivered') yield `it was delayed, and ${DELAY_OUTCOMES[history.delayOutcome ?? 'unknown']}`
  else if (gone === 'erased') yield 'erased by an operator: nobody gets it, and its history is gone'
  else if (gone === 'unknown') yield 'not in the log any more, if there ever was such a message'
  else if (history.job?.wait?.willFail)
    yield 'it fails when its other children have finished, unless its dead child is retried'
  else if (history.job?.state === 'blocked')
    yield `consumers get it when ${history.job.wait?.heldBy ? 'its failed child is retried or removed' : 'the jobs before it have ended'}`
  else if (deliverAt !== null) {
    const command = (verb: string) => `  gomqctl delayed ${verb} ${shellWord(topic)} ${offset}`
    yield `delayed: consumers get it ${momentText(deliverAt, nowMs)}`
    yield `${command('deliver')}   delivers it now`
    yield `${command('cancel')}   cancels it`
  } else if (expiresAt !== null) yield `expires ${momentText(expiresAt, nowMs)}`
}

function* aboutGroup(group: MessageInGroup, { offset, gone }: MessageHistory, nowMs: number): Generator<string> {
  const { group: name, state, attempts, since, dueAt, error, clientId, isPaused, members, failures = [] } = group
  const because = error ? `: ${error}` : ''
  const times = attempts == null ? '' : `, attempt ${attempts}`
  const command = (verb: string, what: string) => `  gomqctl groups ${verb} ${shellWord(name)} ${what}`
  // The error of the last attempt is shown with the state.
  const earlier = error?.startsWith(failures.at(-1)?.error ?? '') ? failures.slice(0, -1) : failures
  if (group.isUndeliverable && state !== 'ahead') {
    yield `group ${name}: not delivered again, because it is gone`
    return yield* failureLines(failures, nowMs)
  }
  switch (state) {
    case 'done':
      yield `group ${name}: done${gone !== null && failures.length === 0 ? ', unless it was gone before' : ''}`
      yield* failureLines(earlier, nowMs)
      return
    case 'cancelled':
      yield `group ${name}: cancelled${since == null ? '' : ` ${momentText(since, nowMs)}`}, it is not retried`
      yield* failureLines(failures, nowMs)
      return
    case 'unknown':
      yield `group ${name}: done or cancelled; which of the two is no longer known`
      return
    case 'missed':
      yield `group ${name}: missed, because a retention policy removed it before it was delivered`
      return
    case 'passedOver':
      yield `group ${name}: skipped, because the group started after it or a seek went past it`
      yield `${command('seek', `${offset}`)}   delivers everything from this message on`
      return
    case 'inWork':
      yield `group ${name}: in progress since ${momentText(since ?? nowMs, nowMs)}${clientId == null ? '' : ` at ${clientId}`}${times}`
      yield* failureLines(earlier, nowMs)
      return
    case 'waiting':
      yield `group ${name}: ${attempts === 0 ? 'postponed by its consumer' : `failed${times}${because}`}`
      yield* detailLines(failures.at(-1)?.details)
      yield* failureLines(earlier, nowMs)
      yield `  next attempt ${momentText(dueAt ?? nowMs, nowMs)}`
      yield `${command('retry', `${offset}`)}   retries it now`
      yield `${command('cancel', `${offset}`)}   cancels the retry`
      break
    case 'dead':
      yield `group ${name}: dead letter${since == null ? '' : ` since ${momentText(since, nowMs)}`}${attempts == null ? '' : ` after ${attempts} ${attempts === 1 ? 'attempt' : 'attempts'}`}${because}`
      yield* detailLines(failures.at(-1)?.details)
      yield* failureLines(earlier, nowMs)
      if (group.isDiscarded) yield '  it cannot be redriven: its dead letter was discarded, or a seek has dropped it'
      else if (gone === 'unknown' || gone === 'expired') yield `${command('discard', `${offset}`)}   discards it`
      else yield `${command('redrive', `${offset}`)}   delivers it again`
      break
    default:
      if (!group.isUndeliverable && group.waitsForJob !== undefined) {
        yield `group ${name}: waits for ${group.waitsForJob === 'name' ? 'another job with its unique name' : 'a child that was redriven'}`
        break
      }
      if (!group.isUndeliverable && group.waitsFor !== undefined) {
        yield `group ${name}: waits for the earlier message ${group.waitsFor}, which has the same key`
        break
      }
      yield `group ${name}: ${state === 'returned' && group.tenant ? 'waits for its turn' : state === 'returned' ? 'not finished yet, the next free consumer gets it' : gone === null ? 'not delivered yet' : 'not delivered'}`
  }
  const hold =
    group.tenant?.waitsFor === 'key'
      ? undefined
      : group.tenant && tenantHoldText(group.tenant, (atMs) => momentText(atMs, nowMs), !process.stdout.isTTY)
  if (hold !== undefined) yield `  waits: tenant ${group.tenant!.name || '(none)'} ${hold}`
  if (isPaused) yield `${command('resume', '')}  the group is paused`
  else if (group.pausedUntil !== undefined)
    yield `${command('resume', '')}  a consumer has paused the group until ${momentText(group.pausedUntil, nowMs)}`
  else if (members === 0) yield '  no consumer of the group is connected'
}

function* detailLines(details: FailureDetails | undefined): Generator<string> {
  if (details?.code != null) yield `    code ${details.code}`
  // The first line of a stack repeats the error.
  for (const call of details?.stack?.split('\n').slice(1) ?? []) yield `    ${call.trim()}`
  for (const cause of details?.causes?.split('\n') ?? []) yield `    caused by ${cause}`
}

function* failureLines(failures: readonly FailedAttempt[], nowMs: number): Generator<string> {
  for (const { attempt, at, clientId, error } of failures)
    yield `  attempt ${attempt} failed ${momentText(at, nowMs)}${clientId === null ? '' : ` at ${clientId}`}: ${error}`
}

function subscriptionWords(state: string): string {
  if (state === 'inWork') return 'delivered, not acknowledged'
  return state === 'ahead' ? 'not delivered yet' : 'done, or stored before the subscription began'
}

/** The time, and how far it is in the past or the future. */
function momentText(timeMs: number, nowMs: number): string {
  return `${timeText(timeMs)} (${distanceText(timeMs, nowMs)})`
}
