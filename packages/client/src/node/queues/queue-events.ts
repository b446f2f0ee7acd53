import { type EventValue, eventsTopicOf, GomqError } from '@gomq/protocol'
import type { GroupPort } from '../groups/group.js'
import { askAboutQueue } from '../jobs/job-details.js'
import * as internal from '../member-keys.js'
import { checkNames } from '../options/option-names.js'
import { checkOptions, refuse } from '../options/option-rules.js'
import { SUBSCRIBE_RULES, type SubscribeOptions } from '../options/options.js'
import { silent } from '../subscribing/silent.js'
import type { Subscription } from '../subscribing/subscription.js'
import type { QueueTarget } from './queue-options.js'

/** A reader needs neither the permission to create its queue nor capacity for it. */
const CANNOT_CREATE = ['NOT_AUTHORIZED', 'DISK_FULL', 'LIMIT_EXCEEDED']

/** What has happened to a job, in any worker. For its value, result or error, ask `queue.job(id)`. */
export interface QueueEvent<Progress = unknown, Kind = string | null> {
  /** After `failed` the job is tried again; its last failure is `dead`. All but `progress` are stored. */
  readonly type: 'completed' | 'failed' | 'dead' | 'cancelled' | 'progress'
  /** The id of the job. */
  readonly id: string
  /** The option `kind` of the job; null if it has none. */
  readonly kind: Kind
  /** The option `tenant` of the job; null if it has none. */
  readonly tenant: string | null
  /** The number of its running or last attempt; 0 if it has had none. */
  readonly attempt: number
  /** When the broker has published the event. */
  readonly at: Date
  /** Only for the type `progress`: what the handler has passed to `job.progress`. */
  readonly progress?: Progress
}

/** Options of `queue.events`. */
export interface QueueEventsOptions extends Pick<SubscribeOptions, 'from' | 'untilEnd' | 'signal'> {
  /**
   * Under this name the broker remembers how far this `clientId` has read the queue's events. An event counts as read
   * when the loop asks for the next one.
   */
  readonly name?: string
}

/** The events of a queue, as an async iterable. Created by `queue.events`. Leaving a loop does not close it. */
export interface QueueEvents<Progress = unknown, Kind = string | null>
  extends AsyncIterable<QueueEvent<Progress, Kind>> {
  /** Ends its loops. A named reader keeps its place, unless `forget` is true. Calling it again is safe. */
  close(options?: { readonly forget?: boolean }): Promise<void>
  /** Closes it at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void>
}

/** What reading events needs from the client. */
export interface EventsPort extends Pick<GroupPort, 'ask'> {
  subscribe(topic: string, options: SubscribeOptions): Promise<Subscription<EventValue>>
  /** Calls `listener` at each new connection, until the returned function is called. */
  onConnected(listener: () => void): () => void
}

/** See `queue.events`. */
export async function openEvents(
  port: EventsPort,
  { group, settings }: QueueTarget,
  options: QueueEventsOptions,
): Promise<QueueEvents> {
  const topic = eventsTopicOf(group)
  const shared = (options as { group?: unknown } | null)?.group
  if (shared != null) refuse('group', shared, `left out; to share the events, give the topic ${topic} to mq.worker`)
  const { name, ...rest } = checkOptions(
    checkNames('events', options, ['name', 'from', 'untilEnd', 'signal']),
    SUBSCRIBE_RULES,
  )
  const create = { action: 'create', settings: { events: true, ...settings }, isProvisional: true } as const
  await askAboutQueue(port, group, create).catch((error) => {
    if (!CANNOT_CREATE.includes(GomqError.from(error).code)) throw error
  })
  // A queue that is missing or lacks the setting causes a warning.
  const check = () => askAboutQueue(port, group, { action: 'counts', settings: { events: true } })
  await check()
  const subscription = await port.subscribe(topic, {
    ...rest,
    ack: 'auto',
    ...(name != null && { name: `${topic}#${name}` }),
  })
  // The queue may have been made again while the broker did not know of this reader.
  const stopChecks = port.onConnected(() => void silent(check()))
  subscription[internal.onEnd](() => stopChecks())
  return {
    [Symbol.asyncIterator]: () => eventsIn(subscription),
    close: (how) => subscription.unsubscribe(how),
    [Symbol.asyncDispose]: () => subscription.close(),
  }
}

/** Not a generator, because that could not return while it waits for an event. */
function eventsIn(subscription: Subscription<EventValue>): AsyncIterator<QueueEvent, undefined> {
  const loop = subscription[Symbol.asyncIterator]()
  const eventOf = (next: IteratorResult<{ readonly value: EventValue }, undefined>) =>
    next.done ? next : { value: { ...next.value.value, at: new Date(next.value.value.at) }, done: false as const }
  return { next: () => loop.next().then(eventOf), return: () => loop.return!().then(eventOf) }
}
