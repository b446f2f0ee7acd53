import type { Action } from '../action.js'
import { TAGS_MAX } from '../limits.js'
import { invalid, invalidValue, missing } from '../sqs-error.js'
import { isAllowedText } from '../wire/characters.js'
import { type Queue, queueOf } from './queue.js'
import { ATTRIBUTE_LABEL } from './queue-attributes.js'

type Tags = readonly [key: string, value: string][]

/** The actions on tags, which are labels of the queue. */
export const TAG_ACTIONS: Readonly<Record<string, Action>> = {
  async TagQueue(call) {
    const [queue, tags] = [queueOf(call), call.input.pairs('Tags')]
    if (tags.length === 0) throw missing('Tags')
    await call.port.change(queue.name, { labels: labelsFor(tags, tagsOf(queue)) })
  },

  async UntagQueue(call) {
    const [queue, keys] = [queueOf(call), call.input.texts('TagKeys')]
    if (keys.length === 0) throw missing('TagKeys')
    const removed = tagsOf(queue).filter(([key]) => keys.includes(key))
    await call.port.change(queue.name, { labels: Object.fromEntries(removed.map(([key]) => [key, null])) })
  },

  async ListQueueTags(call) {
    const tags = tagsOf(queueOf(call))
    return tags.length === 0 ? {} : { Tags: Object.fromEntries(tags) }
  },
}

/** Checks tags that are added to the `known` ones. @throws SqsError */
export function labelsFor(tags: Tags, known: Tags = []): Record<string, string> {
  if (new Map([...known, ...tags]).size > TAGS_MAX) throw invalid(`A queue can have at most ${TAGS_MAX} tags.`)
  for (const [key, value] of tags) {
    if (key.startsWith(ATTRIBUTE_LABEL)) throw invalidValue('Tags', key, `The prefix ${ATTRIBUTE_LABEL} is reserved`)
    if (key === '' || key.length > 128 || value.length > 256 || !isAllowedText(`${key} ${value}`))
      throw invalidValue('Tags', key, 'A key has 1 to 128 printable characters, and a value up to 256')
  }
  return Object.fromEntries(tags)
}

function tagsOf({ labels }: Queue): Tags {
  return Object.entries(labels).filter(([key]) => !key.startsWith(ATTRIBUTE_LABEL))
}
