import type { VirtualBroker } from '../../../harness/virtual-broker.js'
import { COMPACTED, type ErasureModel, type Fact, type Sent } from './erasure-model.js'

/** The topic of the group, and the one for its dead letters. */
export const WORK = 't/work'
export const LETTERS = 'letters'
export const GROUP = 'g'
export const QUEUE = '$queues/q'
export const TOPICS: readonly string[] = ['t/kept', 't/short', 't/aged', COMPACTED, WORK]

const ALL = { limit: '1000' }

/** What a user can see of the messages. An erased job may stay in lists, without its texts, but it must have ended. */
export async function factsOf(broker: VirtualBroker, model: ErasureModel): Promise<Fact[]> {
  const facts: Fact[] = []
  const add = (about: Sent, ...parts: unknown[]) => facts.push({ about, text: JSON.stringify(parts) })
  const seenAt = (about: Sent, offset: number) => about.offsets.includes(offset) || about.offsets.push(offset)
  for (const topic of [...TOPICS, LETTERS]) {
    const { message_list: stored } = await broker.call('readMessages', { topic, ...ALL })
    for (const { offset, key, value, headers } of stored) {
      const about = model.markedIn(JSON.stringify(headers))
      if (topic !== LETTERS) seenAt(about, offset)
      // When the cleaner removes older values and tombstones is its own choice.
      const isReplaced = value === '' || stored.some((later) => later.key === key && later.offset > offset)
      if (topic !== COMPACTED || key === undefined || !isReplaced) add(about, topic, offset, key, value, headers)
    }
    for (const { offset, deliverAt, jobId } of (await broker.call('listDelayed', { topic, ...ALL })).items)
      add(model.sent.find((one) => jobId && one.jobId === jobId) ?? model.at(offset), 'delayed', offset, deliverAt)
  }
  for (const [topic, offset] of broker.broker.listing.retained()) add(model.at(offset), 'retained', topic, offset)
  for (const group of [GROUP, QUEUE]) {
    for (const job of (await broker.call('listJobs', { group, ...ALL })).items) {
      const { id, offset, state, attempt, name, key, value, result, error } = job
      const about = model.sent.find(({ jobId }) => jobId === id)!
      seenAt(about, offset)
      // A job shows a message that a policy has removed until the cleaner gets to it.
      const texts = group === QUEUE || model.isErased(about) ? [name, result, error, key, value] : [name, result, error]
      const isEmpty = ['done', 'dead', 'cancelled'].includes(state) && !JSON.stringify(texts).includes('<')
      if (!isEmpty || !model.isErased(about)) add(about, 'job', about.number, offset, state, attempt, ...texts)
    }
    for (const { offset, key, letterOffset, cause } of (await broker.call('listDeadLetters', { name: group, ...ALL }))
      .items)
      add(model.at(offset), 'dead', group, offset, key, letterOffset, cause)
  }
  return facts
}
