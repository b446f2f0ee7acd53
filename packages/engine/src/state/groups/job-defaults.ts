import {
  attemptsMaxOf,
  BoundedMap,
  type GroupSettingsPart,
  hasJobDefaults,
  type JobDefaults,
  jobTopicOf,
  jobTraitsOf,
  laneOf,
  splitJobDefaults,
  validateKeep,
} from '@gomq/protocol'
import type { JobAttributes } from '../jobs/job.js'
import type { GroupHistory, KnownGroup } from './group-history.js'
import { isStated } from './setting-authors.js'

/** What counts for a job with defaults. */
interface InForce {
  readonly topic: string
  readonly keepMs: number | undefined
}

/** By the long topic of a row. A queue gets a new history with each change of its settings or their authors. */
const IN_FORCE = new WeakMap<GroupHistory, BoundedMap<string, InForce>>()
const KNOWN_TOPICS_MAX = 1_024

/** The part of a producer's settings that goes with its own jobs. @throws GomqError INVALID_ARGUMENT */
export function jobDefaultsIn({ maxAttempts, retry, keep }: GroupSettingsPart): JobDefaults {
  if (keep) validateKeep(keep)
  const traits = { maxAttempts: maxAttempts ?? undefined, retry: retry ?? undefined }
  // Making a topic checks them.
  jobTopicOf('', traits)
  return { ...traits, keepMs: (keep || undefined)?.done?.ms ?? undefined }
}

/** The defaults that no worker or operator has overruled. @param queue  undefined: it does not exist */
export function defaultsInForce(
  queue: KnownGroup | undefined,
  { maxAttempts, retry, keepMs }: JobDefaults,
): JobDefaults {
  const isFree = (name: Parameters<typeof isStated>[1]) => queue === undefined || !isStated(queue, name)
  return {
    ...(maxAttempts !== undefined && isFree('maxAttempts') && { maxAttempts }),
    ...(retry !== undefined && isFree('retry') && { retry }),
    ...(keepMs !== undefined && isFree('keep.done.ms') && { keepMs }),
  }
}

/** The long topic of a job as workers and lists get it: the defaults that are in force have become traits. */
export function topicInForce(queue: KnownGroup | undefined, topic: string): string {
  return hasJobDefaults(topic) ? inForce(queue, topic).topic : topic
}

/** For how long a job is kept after its end, in ms; 0: as its queue's `keep` says. */
export function ownKeepMsOf(queue: KnownGroup | undefined, { topic, keepMs }: JobAttributes): number {
  if (keepMs > 0 || !hasJobDefaults(topic)) return keepMs
  const given = inForce(queue, topic).keepMs
  return given === undefined ? 0 : Math.max(given, 1)
}

function inForce(queue: KnownGroup | undefined, topic: string): InForce {
  const known = queue?.history && IN_FORCE.getOrInsertComputed(queue.history, () => new BoundedMap(KNOWN_TOPICS_MAX))
  const found = known?.get(topic) ?? resolve(queue, topic)
  known?.set(topic, found)
  return found
}

function resolve(queue: KnownGroup | undefined, topic: string): InForce {
  const { own, defaults } = splitJobDefaults(topic)
  const { maxAttempts, retry, keepMs } = defaultsInForce(queue, defaults)
  const [group, traits] = [laneOf(topic), jobTraitsOf(own)]
  // A redrive policy limits a default as it limits the queue's setting.
  const attemptsMax = maxAttempts && attemptsMaxOf(group, { ...queue?.settings, maxAttempts })
  return {
    topic: jobTopicOf(group, {
      ...traits,
      maxAttempts: traits.maxAttempts ?? attemptsMax,
      retry: traits.retry ?? retry,
    }),
    keepMs,
  }
}
