import type { Consequence, MessageSelection } from '@gomq/api'
import { type BulkChange, type ChangedJobs, JobEffect } from '@gomq/engine'
import { isOfQueue, type Offset } from '@gomq/protocol'
import { immediate } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import { givenBy } from '../given-by.js'
import type { Caller, Handlers } from '../handler.js'
import { StoredBatches } from '../messages/stored-batches.js'
import { jobConsequences, ofGroup, withEffect } from '../plans/effect.js'
import { countPurge, deadOf } from '../plans/group-plans.js'
import { storedAnswer, storedChange } from '../stored-change.js'
import { deadChooser } from './dead-letter-causes.js'
import { checkManages, groupViewOf } from './group-lookup.js'

/** Number of messages changed per step when a request changes all messages. A step takes a few milliseconds. */
const CHANGED_AT_ONCE = 1_000

const DEAD = { among: 'deadAmong', all: 'deadOf' } as const
const WAITING = { among: 'waitingAmong', all: 'waitingOf' } as const

/** For each command of the engine, the methods of `Listing` that find its messages: among given offsets, or all. */
const FINDERS = { redrive: DEAD, discard: DEAD, retryNow: WAITING, cancel: WAITING }

/** How far a request has come. It is stored with each step, so that a resent request goes on from there. */
interface Progress {
  /** The messages in [from, end) are still to be looked at. */
  readonly from: number
  readonly end: number
  /** Number of messages that are changed, or would be. */
  readonly changed: number
  /** Number of chosen messages that cannot be changed, because they are no longer in the log. */
  readonly gone: number
}

/** The operations that change the messages of a group. */
export function messageChangeHandlers(
  broker: Broker,
): Pick<Handlers, 'redrive' | 'discard' | 'retryNow' | 'cancelRetries' | 'purgeGroup'> {
  const change = async (
    command: keyof typeof FINDERS,
    { name, offsets, dryRun }: MessageSelection,
    caller: Caller,
    choose = async (found: readonly Offset[]) => found,
    flows?: JobEffect,
  ): Promise<Progress> => {
    const { requester, memory } = caller
    checkManages(broker, name, requester)
    const batches = new StoredBatches(broker)
    // No message is changed twice, even if it is redriven and dies again meanwhile. Its offset is then below `from`.
    // Its new dead letter, which the group may also read, is at or above `end`.
    let progress = (memory?.progress ?? { from: 0, end: broker.highWatermark, changed: 0, gone: 0 }) as Progress
    for (; progress.from < progress.end; await immediate()) {
      const { from, end, changed, gone } = progress
      const step = nextStep(broker, FINDERS[command], name, offsets, from).filter((offset) => offset < end)
      if (step.length === 0) break
      const found = await choose(step)
      const inFlows = flows ? broker.listing.flowJobsAmong(name, found) : new Map<number, string>()
      const retried = flows ? await retryFlows(broker, caller, name, [...inFlows.values()], flows) : 0
      const plain = found.filter((offset) => !inFlows.has(offset))
      const chosen = command === 'redrive' ? await batches.thatCanComeAgain(plain) : plain
      const next = {
        from: offsets === undefined ? step.at(-1)! + 1 : end,
        end,
        gone: gone + plain.length - chosen.length,
      }
      const after = (count: number) => ({ progress: { ...next, changed: changed + retried + count } })
      const outcome = dryRun
        ? after(chosen.length)
        : await storedChange(broker, memory, after, ({ groups }, nowMs, reply) =>
            groups[command](name, chosen, nowMs, givenBy(caller, reply)),
          )
      progress = outcome.progress
    }
    return progress
  }
  const answer = <Counts extends object>(
    { name, dryRun }: MessageSelection,
    counts: Counts,
    ...effect: Consequence[]
  ) =>
    withEffect(
      { name, ...counts },
      effect.map((each) => ({ ...ofGroup(name), ...each })),
      dryRun,
    )
  return {
    redrive: async (input, caller) => {
      const choose = deadChooser(broker, caller.requester, input)
      const flows = new JobEffect(caller.requester, input.dryRun === true)
      const { changed, gone } = await change('redrive', input, caller, choose, flows)
      const besides = flows.consequences.filter(({ fate, group }) => fate !== 'queued' || group !== input.name)
      return answer(
        input,
        { redriven: changed, ...(gone > 0 && { gone }) },
        { fate: 'queued', ...deadOf(input.name), count: changed },
        {
          fate: 'kept',
          ...deadOf(input.name),
          count: gone,
          reason: 'the time to live has ended, or the topic was deleted',
        },
        ...jobConsequences(besides),
      )
    },
    discard: async (input, caller) => {
      const { changed } = await change('discard', input, caller, deadChooser(broker, caller.requester, input))
      return answer(input, { discarded: changed }, { fate: 'removed', ...deadOf(input.name), count: changed })
    },
    retryNow: async (input, caller) => {
      const { changed: count } = await change('retryNow', input, caller)
      return answer(input, { retried: count }, { fate: 'queued', noun: nounOf(input.name), state: 'retrying', count })
    },
    cancelRetries: async (input, caller) => {
      const { name, offsets, dryRun } = input
      const answerOf = (count: number) =>
        answer(input, { cancelled: count }, { fate: 'cancelled', noun: nounOf(name), count })
      if (offsets === undefined) return answerOf((await change('cancel', input, caller)).changed)
      checkManages(broker, name, caller.requester)
      const outcome = await storedChange(
        broker,
        caller.memory,
        (cancelled: number) => ({ answer: answerOf(cancelled) }),
        ({ groups }, _, reply) => groups.cancelUnstarted(name, offsets, givenBy(caller, reply), dryRun),
      )
      return outcome.answer
    },
    purgeGroup: async ({ name, reset, dryRun }, caller) => {
      checkManages(broker, name, caller.requester)
      const { effect, ...counts } = await countPurge(broker, caller.requester, groupViewOf(broker, name))
      const purged = withEffect({ name, ...counts }, effect, dryRun)
      if (dryRun) return purged
      return storedAnswer(broker, caller.memory, purged, ({ groups }, nowMs, reply) =>
        groups.purge(name, nowMs, givenBy(caller, reply), reset),
      )
    },
  }
}

/** Retries jobs of flows as `jobs retry` does, so with their dead children. @returns how many are of the group */
async function retryFlows(broker: Broker, caller: Caller, group: string, ids: string[], effect: JobEffect) {
  const all = { states: [], kind: null, tenant: null, isNewestFirst: true, limit: CHANGED_AT_ONCE }
  let retried = 0
  for (let after: number | null = null, hasMore = ids.length > 0; hasMore; hasMore = after !== null) {
    const change: BulkChange = { ...all, action: 'retry', ids, after, effect }
    const { count, next } = await broker.whileServing(
      commandAnswer<ChangedJobs>(broker, ({ jobCommands }, _, reply) =>
        jobCommands.changeAll(caller.requester, group, change, reply),
      ),
    )
    retried += count
    after = next
  }
  return retried
}

function nounOf(group: string): Consequence['noun'] {
  return isOfQueue(group) ? 'job' : 'message'
}

/** The messages to change next: all those among `offsets`, or else some of the group's from an offset on. */
function nextStep(
  { listing }: Broker,
  { among, all }: typeof DEAD | typeof WAITING,
  name: string,
  offsets: readonly number[] | undefined,
  from: number,
): readonly Offset[] {
  if (offsets === undefined) return listing[all](name, from, CHANGED_AT_ONCE).map(({ offset }) => offset)
  return listing[among](
    name,
    [...new Set(offsets as Offset[])].sort((a, b) => a - b),
  )
}
