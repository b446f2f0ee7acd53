import { isUint8Array } from 'node:util/types'
import type { AddedJob, JobChildren, JobChoice, JobInfo, NewJob } from '@gomq/protocol/api/internal'
import { type AdminCalls, optionsOf, signalOnly } from '../admin-calls.js'
import type { CallOptions } from '../admin-transport.js'

/** Jobs. A job is named by its id, or by `{ group, name }`. A method throws `NO_SUCH_JOB` if there is no such job. */
export class JobsAdmin {
  readonly #calls: AdminCalls

  /** @internal */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** Adds a job. It needs `group`, `topic` and `body`, which is text, bytes or a JSON value. */
  async add(job: NewJob & CallOptions): Promise<AddedJob> {
    const { body } = optionsOf(job)
    const bytes = isUint8Array(body) && ({ body: Buffer.from(body).toString('base64'), encoding: 'base64' } as const)
    return await this.#calls.call('addJob', {}, { ...job, ...bytes })
  }

  /**
   * The state, progress and result of a job. With `waitMs` it first waits for the job's end, at most for so long. That
   * time does not count towards the `timeoutMs` of `admin`.
   */
  get(job: string | JobChoice, options?: { readonly waitMs?: number } & CallOptions): Promise<JobInfo> {
    return this.#calls.call('getJob', choiceOf(job), options)
  }

  /** Cancels a job, unless it has ended. */
  cancel(job: string | JobChoice, options?: CallOptions): Promise<{ readonly isCancelled: boolean }> {
    return this.#calls.call('cancelJob', choiceOf(job), options)
  }

  /** The jobs in the `after` of a job, in order; null stands for one that is no longer kept. */
  async *children(id: string, options?: CallOptions): AsyncIterableIterator<JobInfo | null> {
    for (let from: number | null = 0; from !== null; ) {
      const page: JobChildren = await this.#calls.call('getJobChildren', { id, from }, signalOnly(options))
      yield* page.children
      from = page.next
    }
  }
}

function choiceOf(job: string | JobChoice): JobChoice {
  return typeof job === 'object' && job !== null ? job : { id: job }
}
