import type { Declaration, Exported } from './exported-declarations.js'

/** The types that a user of queues reads without knowing groups and messages. */
const TYPES = ['QueueOptions', 'QueueJobOptions', 'QueueWorkerOptions', 'QueueJob']

/** The members of `Message` that handlers of jobs use. The others only get a link. */
const USED_OF_MESSAGE = ['value', 'key', 'headers', 'timestamp']

/** Where a queue differs in more than these words, its type declares the member again, with a comment of its own. */
const WORDS = {
  message: 'job',
  group: 'queue',
  consumer: 'worker',
  publisher: 'producer',
  Subscriber: 'Handler',
  'a dead letter': 'dead',
  'published value': 'payload',
  'client.worker': 'queue.work',
}

/** Makes the members that a type of queues inherits its own, in the words of queues. Other exports stay as they are. */
export function wordedForQueues(exported: Exported): Exported {
  if (!TYPES.includes(exported.name)) return exported
  const adopt = (member: Declaration): Declaration =>
    member.owner === exported.name || isOnlyLinked(member)
      ? member
      : { ...member, owner: exported.name, comment: reworded(member.comment) }
  const members = exported.members.map(adopt).sort((a, b) => a.name.localeCompare(b.name, 'en'))
  return { ...exported, members }
}

/** A job has `id` in place of `jobId`. */
function isOnlyLinked({ owner, name }: Declaration): boolean {
  return owner === 'Message' ? !USED_OF_MESSAGE.includes(name) : name === 'jobId'
}

/** A plural before a backtick, as in `messages`, is the name of a field, and stays. */
function reworded(comment: string): string {
  return Object.entries(WORDS).reduce(
    (text, [word, ours]) => text.replace(RegExp(`\\b${word.replaceAll(' ', '\\s')}(?=\\b|s\\b(?!\`))`, 'g'), ours),
    comment,
  )
}
