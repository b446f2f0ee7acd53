import type {
  GomqClient,
  Job,
  JobOutputItem,
  JobOutputOptions,
  JobStatus,
  JobWaitOptions,
  NodeResponse,
  ServeOutputOptions,
} from '@gomq/client'
import {
  fenceOf,
  type OutputReader,
  openOutputOf,
  outputItems,
  serveOutput,
  withoutTemporal,
} from '@gomq/client/internal'
import { GomqError, OUTPUT_START } from '@gomq/protocol'
import { type Run, sql } from './database/statement.js'
import type { Tables } from './database/tables.js'
import { endsWithin, pause, withTimeout } from './database/waiting.js'
import { handlesOf, type JobCancellation, type Sending, unpackEntry } from './entry.js'

/** A job of the outbox as it is now. */
export interface OutboxJobStatus<Progress = unknown> extends Omit<JobStatus<Progress>, 'state' | 'topic' | 'offset'> {
  /** As at the broker. Before that it is `unsent`, `refused` if its row is set aside, or `cancelled`. */
  readonly state: JobStatus['state'] | 'unsent' | 'refused'
}

/** How often a wait checks whether the relay has sent the job: at first, and at least, in ms. */
const POLL_MS_MIN = 10
const POLL_MS_MAX = 500

/** A job that may be in the outbox or at the broker. Created by `outbox.job`. Each call checks anew. */
export class TrackedJob<Result = unknown, Progress = unknown> {
  readonly #run: Run
  readonly #tables: Tables
  readonly #mq: GomqClient
  readonly #address: JobCancellation

  constructor(run: Run, tables: Tables, mq: GomqClient, address: JobCancellation) {
    this.#run = run
    this.#tables = tables
    this.#mq = mq
    this.#address = address
  }

  /**
   * The job's state. It needs the broker only if the relay has sent the job.
   *
   * @throws GomqError NO_SUCH_JOB  no committed transaction has added the job, or the broker no longer keeps it
   * @throws GomqError TIMEOUT      the database gave no answer within 15 seconds, or the broker within its timeout
   */
  async status(): Promise<OutboxJobStatus<Progress>> {
    const { status, answer } = await this.#ask(withTimeout(this.#run), this.#address, (job) => job.status())
    return status ?? answer!
  }

  /**
   * Waits until the job has ended, as `job.result` does. The wait goes on while the job is unsent or refused.
   *
   * @throws GomqError JOB_DEAD, JOB_CANCELLED, NO_SUCH_JOB, TIMEOUT, ABORTED
   */
  async result(options: JobWaitOptions = {}): Promise<Result> {
    const wait = waitOf('job.result', options)
    return this.#whenSent(wait, this.#address, (job) => job.result(wait.options()))
  }

  /**
   * Yields the job's output, as `job.output` does. The wait goes on while the job is unsent or refused.
   *
   * @throws GomqError JOB_DEAD, JOB_CANCELLED, NO_SUCH_JOB, TIMEOUT, ABORTED, INVALID_ARGUMENT
   */
  output<Chunk = unknown>(options: JobOutputOptions = {}): AsyncGenerator<JobOutputItem<Chunk>, void, undefined> {
    return outputItems<Chunk>((wait) => this.#openOutput(wait), this.#address.group, options)
  }

  /** Answers a web `Request` with the job's output, as `job.serveOutput` does. */
  serveOutput(request: Request, options?: ServeOutputOptions): Promise<Response>
  /** The same for `node:http`, Express and Fastify. */
  serveOutput(response: NodeResponse, options?: ServeOutputOptions): Promise<void>
  serveOutput(to: Request | NodeResponse, options: ServeOutputOptions = {}): Promise<unknown> {
    return serveOutput((wait) => this.#openOutput(wait), to, options)
  }

  /** Asks the database only until the broker has the job, and again if the broker loses it. */
  #openOutput(options: JobWaitOptions): OutputReader {
    const wait = waitOf('job.output', options)
    let sent: { readonly job: Job<Result, Progress>; readonly reader: OutputReader } | undefined
    const close = () => sent?.reader.close()
    const readAnew = (job: Job<Result, Progress>, cursor: string) => {
      close()
      sent = { job, reader: openOutputOf(job, wait.options()) }
      return sent.reader.read(cursor)
    }
    const read = async (cursor: string) => {
      if (sent === undefined) return this.#whenSent(wait, this.#address, (job) => readAnew(job, cursor))
      try {
        return await sent.reader.read(cursor)
      } catch (error) {
        if ((error as GomqError).code !== 'NO_SUCH_JOB') throw error
        // After a restore the relay sends the job again, and its chunks may get the offsets of the lost ones.
        const [{ group, id }, start] = [sent.job, `${OUTPUT_START}`]
        await this.#whenSent(wait, { kind: 'cancelJob', group, id }, (job) => readAnew(job, start))
        return { isReset: cursor !== start, offsets: [], chunks: [] }
      }
    }
    return { read, close }
  }

  /** Waits until the broker has the job, and gives its answer. */
  async #whenSent<T>(wait: Wait, first: JobCancellation, ask: (job: Job<Result, Progress>) => Promise<T>): Promise<T> {
    const { call, timeoutMs, signal, leftMs } = wait
    let hint = ''
    for (let [address, pollMs] = [first, POLL_MS_MIN]; ; pollMs = Math.min(2 * pollMs, POLL_MS_MAX)) {
      const asking = this.#ask(this.#run, address, ask)
      // The database may hang too.
      let hasEnded = false
      while (!hasEnded && leftMs() > 0 && !signal?.aborted)
        hasEnded = await endsWithin(asking, Math.min(leftMs(), 2 ** 31 - 1), signal)
      if (!hasEnded) {
        asking.catch(() => {})
        if (signal?.aborted)
          throw new GomqError('ABORTED', 'the wait for the job was aborted', { cause: signal.reason })
        throw new GomqError('TIMEOUT', `${call} saw no end of the job within ${timeoutMs} ms; the job goes on${hint}`)
      }
      const { status, answer, isLost } = await asking
      hint = isLost
        ? '; it was sent, but this broker lacks it: the broker was restored, or is of another cluster and needs outbox.resend'
        : ''
      if (status === undefined) return answer as T
      if (status.state === 'cancelled') throw new GomqError('JOB_CANCELLED', `job ${status.id} was cancelled`)
      // A later job may get the same name.
      address = { kind: 'cancelJob', group: address.group, id: status.id }
      await pause(Math.min(pollMs, leftMs()), signal)
    }
  }

  /** Gives the status of a job that the broker does not have yet, and else the broker's answer. */
  async #ask<T>(
    run: Run,
    address: JobCancellation,
    ask: (job: Job<Result, Progress>) => Promise<T>,
  ): Promise<{ status?: OutboxJobStatus<Progress>; answer?: T; isLost?: boolean }> {
    const row = await this.#find(run, address)
    const waiting = (state: OutboxJobStatus['state']) => {
      // A refused row stores its code and its message in one column.
      const [, code = null, error = null] = /^(\w+): (.*)$/s.exec(state === 'refused' ? row!.error! : '') ?? []
      return { status: { id: row!.id, state, attempt: 0, progress: undefined, error, code, at: null } }
    }
    const entry = row?.entry == null ? undefined : (unpackEntry(row.entry) as Sending)
    if (row !== undefined && entry?.job?.group === address.group) {
      return waiting(
        entry.isCancelled || row.cancelled === 'true' ? 'cancelled' : row.error === null ? 'unsent' : 'refused',
      )
    }
    const group = this.#mq.group(address.group)
    try {
      const id = row?.earlier || row?.id
      const job =
        id !== undefined
          ? group.job(id)
          : address.kind === 'cancelJob'
            ? group.job(address.id)
            : await group.find(address.unique)
      return { answer: await ask(job as Job<Result, Progress>) }
    } catch (error) {
      if ((error as GomqError).code !== 'NO_SUCH_JOB' || entry !== undefined) throw error
      // The broker may be restored, also during a wait. Then the relay sends the job again.
      const now = await this.#find(run, address)
      const lost = now?.run == null ? [] : ((await fenceOf(this.#mq, '').look())?.lostOf(now.run) ?? [])
      const isLost = lost.some(([from, to]) => from <= Number(now!.position) && Number(now!.position) < to)
      if (
        row !== undefined &&
        now !== undefined &&
        (now.position !== row.position || now.entry !== null || (isLost && now.earlier === null))
      )
        return { ...waiting('unsent'), isLost }
      throw error
    }
  }

  /** The newest row of the job. Only a row that is still in the outbox has `entry`. */
  async #find(run: Run, address: JobCancellation) {
    const { outbox, sent, isUpgraded } = this.#tables
    const handle = handlesOf(address)[0]!
    const where = address.kind === 'cancelNamed' ? sql`name = ${`unique:${handle}`}` : sql`job_id = ${handle}`
    type Found = { readonly id: string } & Record<
      'entry' | 'error' | 'cancelled' | 'earlier' | 'run' | 'position',
      string | null
    >
    try {
      const [row] = await run<Found>(sql`select id, entry, error, cancelled, earlier, run, position from (
          (select seq, job_id as id, encode(entry, 'base64') as entry, error,
              exists (select from ${outbox} where seq > own.seq and target = ${address.group}
                and cancels in (own.job_id, replace(own.name, 'unique:', '')))::text
              as cancelled, null as earlier, null as run, null as position
            from ${outbox} own where ${where} order by seq desc limit 1)
          union all (select seq, job_id, null, null, null, duplicate_of, log_run, log_offset::text
            from ${sent} where ${where} order by seq desc limit 1)
        ) found order by seq desc limit 1`)
      return row
    } catch (cause) {
      if (cause instanceof GomqError) throw cause
      const [tables] = await run<{ upgraded: string }>(sql`select ${isUpgraded} as upgraded`).catch(() => [])
      if (tables?.upgraded !== 'false') throw cause
      const message = 'outbox.job needs the tables of release 0.5.0; run outbox.migrate or outbox.sql as their owner'
      throw new GomqError('UNSUPPORTED_FEATURE', message, { cause })
    }
  }
}

/** The wait of one call of `result` or `output`. */
interface Wait extends JobWaitOptions {
  readonly call: string
  leftMs(): number
  /** The options for the rest of the wait. */
  options(): JobWaitOptions
}

/** @throws GomqError INVALID_ARGUMENT */
function waitOf(call: string, given: JobWaitOptions): Wait {
  const { timeoutMs, signal } = withoutTemporal(given)
  if (timeoutMs != null && !(timeoutMs > 0))
    throw new GomqError('INVALID_ARGUMENT', `timeoutMs is ${timeoutMs}; expected milliseconds above 0, or Infinity`)
  const endMs = performance.now() + (timeoutMs ?? Number.POSITIVE_INFINITY)
  const leftMs = () => Math.max(0, Math.ceil(endMs - performance.now()))
  const options = () => ({ signal, timeoutMs: timeoutMs === undefined ? undefined : Math.max(1, leftMs()) })
  return { call, timeoutMs, signal, leftMs, options }
}
