import { isOfQueue, jobTraitsOf } from '@gomq/protocol/internal'
import { GroupMessage } from '../groups/group-message.js'

/** What the handler of a queue gets: the message of a job, with the job's id and traits. */
export class QueueJob<T = unknown> extends GroupMessage<T> {
  /** The id of the job, as `queue.add` has returned it. */
  get id(): string {
    return this.jobId ?? ''
  }

  /** The option `kind` of `add`; undefined if the job has none. */
  get kind(): string | undefined {
    return jobTraitsOf(this.topic).kind
  }

  /** The option `priority` of `add`; 0 by default. */
  get priority(): number {
    return jobTraitsOf(this.topic).priority ?? 0
  }

  /** The option `tenant` of `add`; undefined if the job has none. */
  override get tenant(): string | undefined {
    return jobTraitsOf(this.topic).tenant
  }

  /** Gives the job the value that its queue's schema has returned. @internal */
  withValue(value: unknown): this {
    return Object.defineProperty(this, 'value', { value, configurable: true })
  }
}

/** The class of the messages that a consumer gets from this topic. */
export function messageClassOf(topic: string): typeof GroupMessage {
  return isOfQueue(topic) ? QueueJob : GroupMessage
}
