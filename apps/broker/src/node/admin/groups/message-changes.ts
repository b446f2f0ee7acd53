import type { Offset } from '@gomq/protocol'
import type { MessageSelection } from '@gomq/protocol/api/internal'
import { immediate } from '@gomq/protocol/node/internal'
import type { Broker } from '../../../broker.js'
import type { Caller, Handlers } from '../handler.js'
import { LagCounter } from '../lag-counter.js'
import { StoredBatches } from '../messages/stored-batches.js'
import { deadChooser } from './dead-causes.js'
import { groupBacklog } from './group-json.js'
import { managedGroupOf } from './group-lookup.js'

/** Number of messages changed per step when a request changes all messages. A step takes a few milliseconds. */
const CHANGED_AT_ONCE = 1_000

const DEAD = { among: 'deadAmong', all: 'deadOf' } as const
const WAITING = { among: 'waitingAmong', all: 'waitingOf' } as const

/** For each command of the engine, the methods of `Listing` that find its messages: among given offsets, or all. */
const FINDERS = { redrive: DEAD, discard: DEAD, retryNow: WAITING, cancel: WAITING }

/** The operations that change the messages of a group. */
export function messageChangeHandlers(
  broker: Broker,
): Pick<Handlers, 'redrive' | 'discard' | 'retryNow' | 'cancelRetries' | 'purgeGroup'> {
  /** @returns how many messages are changed, or would be */
  const change = async (
    command: keyof typeof FINDERS,
    { name, offsets, dryRun }: MessageSelection,
    { requester }: Caller,
    choose = async (found: readonly Offset[]) => found,
  ) => {
    managedGroupOf(broker, name, requester)
    let changed = 0
    for await (const step of stepsOf(broker, FINDERS[command], name, offsets)) {
      const chosen = await choose(step)
      changed += dryRun
        ? chosen.length
        : await broker.command(({ groups }, nowMs) => groups[command](name, chosen, nowMs))
    }
    return changed
  }
  const answer = <Counts>({ name, dryRun }: MessageSelection, counts: Counts) => ({
    name,
    ...counts,
    ...(dryRun && { dryRun }),
  })
  return {
    redrive: async (input, caller) => {
      const batches = new StoredBatches(broker)
      const choose = deadChooser(broker, caller.requester, input)
      let gone = 0
      const redriven = await change('redrive', input, caller, async (step) => {
        const found = await choose(step)
        const left = await batches.thatCanComeAgain(found)
        gone += found.length - left.length
        return left
      })
      return answer(input, { redriven, ...(gone > 0 && { gone }) })
    },
    discard: async (input, caller) => {
      const choose = deadChooser(broker, caller.requester, input)
      return answer(input, { discarded: await change('discard', input, caller, choose) })
    },
    retryNow: async (input, caller) => answer(input, { retried: await change('retryNow', input, caller) }),
    cancelRetries: async (input, caller) => {
      const { name, offsets, dryRun } = input
      if (offsets === undefined || dryRun) return answer(input, { cancelled: await change('cancel', input, caller) })
      managedGroupOf(broker, name, caller.requester)
      const cancelled = await new Promise<number>((resolve, reject) => {
        broker.command(({ groups }) => groups.cancelUnbegun(name, offsets, resolve)).catch(reject)
      })
      return answer(input, { cancelled })
    },
    purgeGroup: async (input, caller) => {
      const view = managedGroupOf(broker, input.name, caller.requester)
      const { lag, isLagExact } = await groupBacklog(view, new LagCounter(broker))
      if (!input.dryRun)
        await broker.command(({ groups }, nowMs) => groups.seek(input.name, broker.highWatermark, nowMs))
      return answer(input, { purged: lag + view.waiting + view.inWork, isExact: isLagExact })
    },
  }
}

/** Yields the messages to change: those among `offsets` in one step, or in several steps all that exist now. */
async function* stepsOf(
  broker: Broker,
  { among, all }: typeof DEAD | typeof WAITING,
  name: string,
  offsets: readonly number[] | undefined,
): AsyncGenerator<readonly Offset[]> {
  if (offsets !== undefined) {
    yield broker.listing[among](
      name,
      [...new Set(offsets as Offset[])].sort((a, b) => a - b),
    )
    return
  }
  // No message is changed twice, even if it is redriven and dies again during this loop. Its offset is then below
  // `from`. Its new dead letter, which the group may also read, is at or above `end`.
  const end = broker.highWatermark
  for (let from = 0; ; await immediate()) {
    const found = broker.listing[all](name, from, CHANGED_AT_ONCE).flatMap(({ offset }) => (offset < end ? offset : []))
    if (found.length === 0) return
    yield found
    from = found.at(-1)! + 1
  }
}
