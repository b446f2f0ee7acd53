import type { CheckedPage, MessagePlace } from '@gomq/api'
import { checkReadsGroup, maySeeStored } from '@gomq/engine'
import type { ListedMessage, ListreqPacket, Offset } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Caller, Handlers } from '../handler.js'
import { jobIdAt } from '../jobs/job-address.js'
import { answerPage, cursorOfOffset } from '../listing-page.js'
import { textOrBase64 } from '../messages/message-json.js'
import { StoredBatches } from '../messages/stored-batches.js'
import { recordAt, storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'
import { DeadLetters } from './dead-messages.js'
import { groupOf } from './group-lookup.js'

type GroupPage = { readonly name: string } & CheckedPage<number>

/** The lists of a group's messages. The requester must have the permission to read all topics of the group. */
export function messageListHandlers(
  broker: Broker,
): Pick<Handlers, 'listInProgress' | 'listWaiting' | 'listDeadLetters'> {
  const page = <Entry extends MessagePlace>(
    { name, after = -1, limit }: GroupPage,
    { hold }: Caller,
    find: (from: number, countMax: number) => Promise<Entry[]>,
  ) =>
    answerPage<Entry>(limit, hold, cursorOfOffset, async (countMax) =>
      (await find(after + 1, countMax)).map((entry) => withJobId(broker, name, entry)),
    )
  /** The answer to LISTREQ, with the topic and key of each message. */
  const listed =
    <Fields>(state: ListreqPacket['state'], fieldsOf: (message: ListedMessage) => Fields) =>
    (input: GroupPage, caller: Caller) =>
      page(input, caller, async (from, countMax) => {
        const { requester, remote } = caller
        const found = await broker.whileServing(
          commandAnswer<ListedMessage[]>(broker, ({ groupQueries }, _, then) =>
            groupQueries.listMessages(requester, { group: input.name, state, from, countMax }, remote, then),
          ),
        )
        const stored = new StoredBatches(broker)
        return eachOf(found, async (each) => ({
          ...(await placeOf(each.offset, stored, requester)),
          ...fieldsOf(each),
        }))
      })
  return {
    listInProgress: listed('in work', ({ clientId, remote, atMs, attempts }) => ({
      clientId,
      remote,
      since: atMs,
      attempt: attempts,
    })),
    listWaiting: listed('waiting', ({ attempts, atMs, error }) => ({ attempts, dueAt: atMs, error })),
    listDeadLetters: (input, caller) => {
      const { requester } = caller
      checkReadsGroup(requester, groupOf(broker, input.name, requester))
      const letters = new DeadLetters(broker, requester)
      return page(input, caller, (from, countMax) =>
        eachOf(broker.listing.deadOf(input.name, from, countMax), (message) => letters.describe(message)),
      )
    },
  }
}

/** Adds the id and the long topic of a job to the entry, unless the requester may not see its topic. */
export function withJobId<Entry extends MessagePlace>(broker: Broker, group: string, entry: Entry): Entry {
  if (entry.topic === null) return entry
  return { ...entry, topic: broker.listing.topicAt(entry.offset, entry.topic), ...jobIdAt(broker, entry.offset, group) }
}

/** Describes the messages one by one, so that a batch shared by neighbouring messages is read only once. */
async function eachOf<Found, Entry>(
  found: readonly Found[],
  describe: (one: Found) => Promise<Entry>,
): Promise<Entry[]> {
  const entries: Entry[] = []
  for (const one of found) entries.push(await describe(one))
  return entries
}

/**
 * Topic and key of a message. They are null if the requester may not see the topic, which can happen if the group had
 * other topics when it dispatched the message.
 */
async function placeOf(offset: Offset, stored: StoredBatches, requester: Requester) {
  const batch = await stored.at(offset)
  const records = batch && storedRecords(batch)
  if (records === undefined || !maySeeStored(requester, batch!, offset)) return { offset, topic: null, key: null }
  // The record exists: `at` returns no batch for a removed message.
  const { key } = recordAt(batch!, records, offset)!
  return { offset, topic: records.topic, key: key === null ? null : textOrBase64(key) }
}
