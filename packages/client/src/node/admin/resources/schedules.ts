import { isUint8Array } from 'node:util/types'
import type { DelayedInfo, ScheduleChange, ScheduleDetails, ScheduleFilter } from '@gomq/api'
import { type AdminCalls, optionsOf, signalOnly } from '../admin-calls.js'
import type { CallOptions } from '../admin-transport.js'

/** Schedules. A method with a name throws `NO_SUCH_SCHEDULE` if there is no such schedule. */
export class SchedulesAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** The schedules that you may see, by name. */
  list(options?: ScheduleFilter & CallOptions): AsyncIterableIterator<ScheduleDetails> {
    return this.#calls.list('listSchedules', {}, options)
  }

  /** A schedule, with its last and its next run. */
  get(name: string, options?: CallOptions): Promise<ScheduleDetails> {
    return this.#calls.one('listSchedules', { name }, options)
  }

  /**
   * Makes or replaces a schedule. It needs `topic` or `queue`, and `cron` or `everyMs`. Its `body` is text, bytes or a
   * JSON value.
   */
  async set(name: string, settings: Omit<ScheduleChange, 'name'> & CallOptions): Promise<ScheduleDetails> {
    const { body } = optionsOf(settings)
    const bytes = isUint8Array(body) && ({ body: Buffer.from(body).toString('base64'), encoding: 'base64' } as const)
    return await this.#calls.call('setSchedule', { name }, { ...settings, ...bytes })
  }

  /** Pauses a schedule. Runs during the pause do not count as missed. */
  pause(name: string, options?: CallOptions): Promise<ScheduleDetails> {
    return this.#calls.call('pauseSchedule', { name }, options)
  }

  /** Resumes a schedule with its next run. */
  resume(name: string, options?: CallOptions): Promise<ScheduleDetails> {
    return this.#calls.call('resumeSchedule', { name }, options)
  }

  /** Removes the pin of an operator's edit, so that the program that declares the schedule decides again. */
  async unpin(name: string, options?: CallOptions): Promise<ScheduleDetails> {
    return await this.#calls.call('editSchedule', { name, unpin: true }, signalOnly(options))
  }

  /** Publishes the message of a schedule now. The next run does not change. */
  run(name: string, options?: CallOptions): Promise<ScheduleDetails> {
    return this.#calls.call('runSchedule', { name }, options)
  }

  /** Removes a schedule, and returns it as it was. */
  delete(name: string, options?: CallOptions): Promise<ScheduleDetails> {
    return this.#calls.call('deleteSchedule', { name }, options)
  }
}

/** Delayed messages that are not due yet. The `count` of an answer is 0 if no such message waits, or else 1. */
export class DelayedAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** The delayed messages of a topic, by offset. */
  list(topic: string, options?: CallOptions): AsyncIterableIterator<DelayedInfo> {
    return this.#calls.list('listDelayed', { topic }, options)
  }

  /** Cancels a message: it is never delivered. */
  cancel(topic: string, offset: number, options?: CallOptions): Promise<{ readonly count: number }> {
    return this.#calls.call('cancelDelayed', { topic, offset }, options)
  }

  /** Delivers a message now. */
  deliver(topic: string, offset: number, options?: CallOptions): Promise<{ readonly count: number }> {
    return this.#calls.call('deliverDelayed', { topic, offset }, options)
  }
}
