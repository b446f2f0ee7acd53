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
import { TOPICS_IN_FORCE_MAX } from '../../limits.js'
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

/** The part of a producer's settings that goes with its own jobs. */
export function jobDefaultsIn({ maxAttempts, retry, maxInterruptions, keep }: GroupSettingsPart): JobDefaults {
  return {
    maxAttempts: maxAttempts ?? undefined,
    retry: retry ?? undefined,
    maxInterruptions: maxInterruptions === false ? undefined : (maxInterruptions ?? undefined),
    keepMs: (keep || undefined)?.done?.ms ?? undefined,
  }
}

/** Checks a producer's settings as far as {@link jobDefaultsIn} reads them. @throws GomqError INVALID_ARGUMENT */
export function checkJobDefaults(settings: GroupSettingsPart): void {
  if (settings.keep) validateKeep(settings.keep)
  // Making a topic checks its traits.
  jobTopicOf('', jobDefaultsIn(settings))
}

/** The defaults that no worker or operator has overruled. @param queue  undefined: it does not exist */
export function defaultsInForce(
  queue: KnownGroup | undefined,
  { maxAttempts, retry, maxInterruptions, keepMs }: JobDefaults,
): JobDefaults {
  const isFree = (name: Parameters<typeof isStated>[1]) => queue === undefined || !isStated(queue, name)
  return {
    ...(maxAttempts !== undefined && isFree('maxAttempts') && { maxAttempts }),
    ...(retry !== undefined && isFree('retry') && { retry }),
    ...(maxInterruptions !== undefined && isFree('maxInterruptions') && { maxInterruptions }),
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
  const known = queue?.history && IN_FORCE.getOrInsertComputed(queue.history, () => new BoundedMap(TOPICS_IN_FORCE_MAX))
  const found = known?.get(topic) ?? resolve(queue, topic)
  known?.set(topic, found)
  return found
}

function resolve(queue: KnownGroup | undefined, topic: string): InForce {
  const { own, defaults } = splitJobDefaults(topic)
  const { maxAttempts, retry, maxInterruptions, keepMs } = defaultsInForce(queue, defaults)
  const [group, traits] = [laneOf(topic), jobTraitsOf(own)]
  // A redrive policy limits a default as it limits the queue's setting.
  const attemptsMax = maxAttempts && attemptsMaxOf(group, { ...queue?.settings, maxAttempts })
  return {
    topic: jobTopicOf(group, {
      ...traits,
      maxAttempts: traits.maxAttempts ?? attemptsMax,
      retry: traits.retry ?? retry,
      maxInterruptions: traits.maxInterruptions ?? maxInterruptions,
    }),
    keepMs,
  }
}
