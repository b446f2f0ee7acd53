import { checkReadsGroup, maySeeConsumers, maySeeMessage, maySeeStored } from '@gomq/engine/internal'
import type { Offset } from '@gomq/protocol'
import type { CheckedPage, MessagePlace } from '@gomq/protocol/api/internal'
import type { Broker } from '../../../broker.js'
import type { Caller, Handlers } from '../handler.js'
import { answerPage, placeOfOffset } from '../listing-page.js'
import { jobIdAt } from '../messages/job-address.js'
import { textOrBase64 } from '../messages/message-json.js'
import { StoredBatches } from '../messages/stored-batches.js'
import { recordAt, storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'
import { DeadLetters } from './dead-messages.js'
import { groupOf } from './group-lookup.js'

/** The lists of a group's messages. The requester must have the right to read all topics of the group. */
export function messageListHandlers(
  broker: Broker,
): Pick<Handlers, 'listInProgress' | 'listWaiting' | 'listDeadLetters'> {
  const list =
    <Entry extends MessagePlace>(
      find: (name: string, from: number, countMax: number, requester: Requester) => Promise<Entry[]>,
    ) =>
    ({ name, after = -1, limit }: { readonly name: string } & CheckedPage<number>, { requester, hold }: Caller) => {
      checkReadsGroup(requester, groupOf(broker, name, requester))
      return answerPage<Entry>(limit, hold, placeOfOffset, async (countMax) =>
        (await find(name, after + 1, countMax, requester)).map((entry) => withJobId(broker, name, entry)),
      )
    }
  return {
    listInProgress: list((name, from, countMax, requester) => {
      const stored = new StoredBatches(broker)
      const found = broker.listing.inWorkOf(name, from, countMax)
      const isShown = maySeeConsumers(requester, groupOf(broker, name))
      return eachOf(found, async ({ offset, clientId, remote, sinceMs, attempt }) => ({
        ...(await placeOf(offset, stored, requester)),
        clientId: isShown ? clientId : null,
        remote: isShown ? remote : null,
        since: sinceMs,
        attempt,
      }))
    }),
    listWaiting: list((name, from, countMax, requester) => {
      const stored = new StoredBatches(broker)
      return eachOf(broker.listing.waitingOf(name, from, countMax), async ({ offset, attempts, dueMs, error }) => {
        const place = await placeOf(offset, stored, requester)
        return {
          ...place,
          attempts,
          dueAt: dueMs,
          error: maySeeMessage(requester, place.topic ?? undefined) ? error : null,
        }
      })
    }),
    listDeadLetters: list((name, from, countMax, requester) => {
      const letters = new DeadLetters(broker, requester)
      return eachOf(broker.listing.deadOf(name, from, countMax), (message) => letters.describe(message))
    }),
  }
}

/** Adds the id of a job to the entry, unless the requester may not see its topic. */
export function withJobId<Entry extends MessagePlace>(broker: Broker, group: string, entry: Entry): Entry {
  return entry.topic === null ? entry : { ...entry, ...jobIdAt(broker, entry.offset, group) }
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
 * other topics when it handed the message out.
 */
async function placeOf(offset: Offset, stored: StoredBatches, requester: Requester) {
  const batch = await stored.at(offset)
  const records = batch && storedRecords(batch)
  if (records === undefined || !maySeeStored(requester, batch!, offset)) return { offset, topic: null, key: null }
  // The record exists: `at` returns no batch for a removed message.
  const { key } = recordAt(batch!, records, offset)!
  return { offset, topic: records.topic, key: key === null ? null : textOrBase64(key) }
}
