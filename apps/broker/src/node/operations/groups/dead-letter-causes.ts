import type { DeadCause, DeadLetterInfo, DeadSelection } from '@gomq/api'
import type { DeadMessageView } from '@gomq/engine'
import { checkReadsGroup } from '@gomq/engine'
import type { Offset } from '@gomq/protocol'
import { answerText } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { DeadLetters } from './dead-messages.js'
import { DeadTallies } from './dead-tallies.js'
import { digestOf, kindOf } from './dead-tally.js'
import { groupOf } from './group-lookup.js'
import { withJobId } from './message-lists.js'

/** Number of kinds in the answer. */
const CAUSES_MAX = 50
/** Number of messages in the answer, of all kinds together. */
const LISTED_MAX = 1000

/** Counts all dead letters of a group by the kind of their error. */
export function deadCauses(broker: Broker): Handlers['getDeadCauses'] {
  const tallies = new DeadTallies(broker)
  return async ({ name }, { requester, hold }) => {
    checkReadsGroup(requester, groupOf(broker, name, requester))
    const { before, count, kinds } = await tallies.count(name, requester)
    const read = letterReader(broker, requester, name, before)
    const frequent = [...kinds].sort(([, a], [, b]) => b.count - a.count).slice(0, CAUSES_MAX)
    const causes: DeadCause[] = []
    for (const [digest, { first, last, ...counted }] of frequent) {
      const letters: DeadLetterInfo[] = []
      // The first messages may have left since they were counted.
      for (const offsets of [first.slice(0, LISTED_MAX / frequent.length), [last]])
        for (const offset of letters.length === 0 ? offsets : []) {
          const letter = await read(offset)
          if (letter !== undefined && digestOf(kindOf(letter)) === digest) letters.push(letter)
        }
      const messages = letters.map(({ details, ...letter }) =>
        withJobId(broker, name, details?.causes ? { ...letter, details: { ...details, stack: null } } : letter),
      )
      hold(answerText(messages).length)
      if (letters.length > 0) causes.push({ kind: kindOf(letters[0]!), ...counted, messages })
    }
    return { count, before, causes }
  }
}

/** Returns a function that keeps those of a group's dead messages that have the selection's `kind` and `before`. */
export function deadChooser(
  broker: Broker,
  requester: Requester,
  { name, kind, before = Number.POSITIVE_INFINITY }: DeadSelection,
): (offsets: readonly Offset[]) => Promise<Offset[]> {
  const read = letterReader(broker, requester, name, before)
  const isChosen = async (offset: Offset) => {
    if (kind === undefined) return deadBefore(broker, name, offset, before) !== undefined
    const letter = await read(offset)
    return letter !== undefined && kindOf(letter) === kind
  }
  return async (offsets) => {
    const chosen: Offset[] = []
    for (const offset of offsets) if (await isChosen(offset)) chosen.push(offset)
    return chosen
  }
}

/** Returns a function that reads the letter of a message that has died before an offset. Other work runs in between. */
function letterReader(broker: Broker, requester: Requester, name: string, before: number) {
  const [letters, work] = [new DeadLetters(broker, requester), new LongWork()]
  return async (offset: Offset): Promise<DeadLetterInfo | undefined> => {
    if (work.isPauseDue) await work.pause()
    const message = deadBefore(broker, name, offset, before)
    return message && letters.describe(message)
  }
}

function deadBefore({ listing }: Broker, name: string, offset: Offset, before: number): DeadMessageView | undefined {
  const message = listing.deadAt(name, offset)
  return message !== undefined && message.letterOffset < before ? message : undefined
}
