import { format } from 'node:util'
import { GomqError } from '@gomq/protocol'
import { isOfQueue, jobTraitsOf, lastAttemptOf, logLineOf, queueOf } from '@gomq/protocol/internal'
import { NO_JOB_COMMANDS } from '../../session/inquiries.js'
import { GroupMessage } from '../groups/group-message.js'
import { printAs } from '../jobs/printing.js'

/** What the handler of a queue gets: the message of a job, with the job's id and traits. */
export class QueueJob<T = unknown> extends GroupMessage<T> {
  static {
    printAs(QueueJob, 'QueueJob', (job) => ({ ...job.toJSON(), value: valueOrError(job) }))
  }

  /** The id of the job, as `queue.add` has returned it. */
  get id(): string {
    return this.jobId ?? ''
  }

  /** The name of the job's queue. */
  get queue(): string {
    return queueOf(this.topic)!
  }

  /** The option `kind` of `add`; undefined if the job has none. */
  get kind(): string | undefined {
    return jobTraitsOf(this.topic).kind
  }

  /** The option `priority` of `add`; 0 by default. */
  get priority(): number {
    return jobTraitsOf(this.topic).priority ?? 0
  }

  /**
   * The `attempt` whose failure is final: the option `maxAttempts` of `add`, or else the queue's setting, plus the
   * attempts that have counted against `maxInterruptions`.
   */
  get maxAttempts(): number {
    const { maxAttempts, interruptions = 0 } = this.traits
    return lastAttemptOf({ attempt: this.attempt, interruptions }, jobTraitsOf(this.topic).maxAttempts ?? maxAttempts!)
  }

  /** The option `tenant` of `add`; undefined if the job has none. */
  override get tenant(): string | undefined {
    return jobTraitsOf(this.topic).tenant
  }

  /** What `JSON.stringify` shows. It leaves out the value, which may be large or private. `console.log` shows it. */
  toJSON(): { id: string; queue: string; kind?: string; attempt: number; offset: number } {
    const { id, queue, kind, attempt, offset } = this
    return { id, queue, ...(kind !== undefined && { kind }), attempt, offset }
  }

  /**
   * Adds a line to the job's log, formatted as by `console.log`. `queue.job(id).logs()` reads it. A job keeps its
   * newest 200 lines, cut to 1,000 characters. Does nothing once the job is settled or lost.
   *
   * @throws GomqError UNSUPPORTED_FEATURE  the broker is older than @gomq/broker 0.6.0
   */
  log(...parts: unknown[]): void {
    if (!this.traits.canLog) throw new GomqError('UNSUPPORTED_FEATURE', NO_JOB_COMMANDS)
    this.logWith(logLineOf(format(...parts)))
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

function valueOrError(job: QueueJob): unknown {
  try {
    return job.value
  } catch (error) {
    return error
  }
}
