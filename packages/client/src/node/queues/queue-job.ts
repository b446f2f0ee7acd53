import { format, isDeepStrictEqual } from 'node:util'
import {
  type DecodedRecord,
  isOfQueue,
  type JobUpdate,
  jobTraitsOf,
  jobUpdateOf,
  lastAttemptOf,
  logLineOf,
  MESSAGE_BYTES_LIMIT,
  packResult,
  queueOf,
  updatedRecord,
} from '@gomq/protocol'
import { encodeValue } from '../../session/value-codec.js'
import { GroupMessage } from '../groups/group-message.js'
import { isPermanent, markRefused } from '../groups/refused-saves.js'
import { RefusedSave, unlessRefused } from '../groups/watched-call.js'
import { packCheckpoint } from '../jobs/checkpoint.js'
import { unpacked } from '../jobs/job-results.js'
import { printAs } from '../jobs/printing.js'
import { type SuspendOptions, type SuspendWithChildren, splitChildren, suspensionOf } from '../jobs/suspend-options.js'
import * as internal from '../member-keys.js'
import { isRecord, refuse } from '../options/option-rules.js'
import type { Duration, Time } from '../options/temporal.js'
import { type UpdatedPayload, updatedPayloadOf } from '../payload-updates/updated-payload.js'
import { type Objects, type Origin, objectsIn, ValueHistory } from '../payload-updates/value-history.js'
import { JobSteps } from '../steps/job-steps.js'
import type { CalledJob, CallOptions, WaitOptions } from '../steps/step-waits.js'
import { silent } from '../subscribing/silent.js'
import type { Arrived, Checkpoint } from '../typed/arrived.js'
import type { StandardSchema } from '../typed/standard-schema.js'
import { wholeCharacters } from './whole-characters.js'

/** A handler's save. Only the handler's own thread can tell where its objects come from. */
interface Save extends JobUpdate {
  readonly origins: readonly Origin[]
}

/**
 * What the handler of a queue gets: the message of a job, with the job's id and traits.
 *
 * @typeParam State  type of its checkpoint. A handler declares it: `(job: QueueJob<Payout, number>) => ...`
 * @typeParam Chunk  type of what it passes to `write`
 */
export class QueueJob<
  T = unknown,
  // biome-ignore lint/suspicious/noExplicitAny: with `unknown`, no handler could declare the type of its checkpoint
  State = any,
  Chunk = unknown,
> extends GroupMessage<T> {
  static {
    printAs(QueueJob, 'QueueJob', (job) => ({ ...job.toJSON(), value: valueOrError(job) }))
  }

  /** The decoded checkpoint. */
  #state: unknown
  /** The schema of its queue or kind. In a thread there is none, because the main thread checks. */
  #schema: StandardSchema | undefined
  /** The last save that waits for an async schema. */
  #checking: Promise<unknown> | undefined
  #isSaved = false
  /** Undefined without a schema. */
  #history: ValueHistory | undefined

  /** The id of the job, as `queue.add` has returned it. */
  get id(): string {
    return this.jobId ?? ''
  }

  /**
   * The payload: text, bytes, or a value decoded from msgpack, or from JSON with the option `parseJson`. You may edit
   * it, and save it with {@link update}.
   *
   * @throws GomqError BAD_RECORD  the bytes cannot be decoded. `job.bytes` has them, and the job can still be
   *   acknowledged
   */
  override get value(): T {
    return Object.defineProperty(this, 'value', { value: super.value, configurable: true }).value
  }

  /** What this or an earlier attempt has last stored with {@link saveCheckpoint}; undefined before that. */
  get checkpoint(): State | undefined {
    return (this.#state ??= unpacked(this[internal.calls].checkpoint ?? null)) as State | undefined
  }

  /** An assigned value is not stored, and lasts until the next save. */
  set checkpoint(state: State | undefined) {
    this.#state = state
  }

  /** How often the job was postponed, in all its attempts. `retry()` does not reset it. */
  get postponements(): number {
    return this[internal.calls].traits.postponements ?? 0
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
    const { maxAttempts, interruptions = 0 } = this[internal.calls].traits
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
   * newest 200 lines, cut to 1,000 characters. Does nothing once the outcome is sent, or the job is lost.
   */
  log(...parts: unknown[]): void {
    this[internal.calls].log(logLineOf(format(...parts)))
  }

  /**
   * Adds a chunk to the job's output, which `queue.job(id).output()` reads. Resolves when the client has space for
   * more, and not only when the chunk is on disk. A checkpoint or an outcome is stored after all earlier chunks. If a
   * chunk cannot be stored, the attempt fails, even if you catch the error. The next attempt goes on from the
   * checkpoint, and the chunks behind that are discarded.
   *
   *     for await (const token of model(job.value)) await job.write(token)
   *
   * @param chunk  any value that a result can be. Undefined writes nothing
   * @throws GomqError MESSAGE_REASSIGNED, JOB_CANCELLED  the attempt has ended, or this worker has lost the job
   * @throws GomqError INVALID_ARGUMENT, MESSAGE_TOO_LARGE, LIMIT_EXCEEDED, DISK_FULL  this or an earlier chunk is not
   *   stored
   */
  write(chunk: Chunk): Promise<void> {
    const attempt = this[internal.calls]
    if (chunk === undefined) return Promise.resolve()
    const whole = typeof chunk === 'string' ? wholeCharacters(attempt, chunk) : chunk
    return attempt.write(packResult(whole, attempt.resultBytesMax, 'chunk'))
  }

  /**
   * Runs a function, unless the job has stored a step of this name, and resolves with its stored result. So after a
   * crash, a retry or a deployment, only the steps that were in progress run again. So does one that has thrown, unless
   * the handler has caught the error and taken another step: then later runs get that error too. Only names matter:
   * steps may run side by side, and a deployment may add or remove some.
   *
   *     const order = await job.step('load', () => shop.order(job.value.id))
   *     await job.step('pay', () => bank.refund(order, { idempotencyKey: job.id }))
   *
   * A result that cannot be stored does not fail the step. You get an object that throws when you use it.
   *
   * @param name  1 to 256 characters, used once in each run of the handler
   * @throws GomqError ABORTED  the worker is closing, or the job is being suspended. The function has not run
   * @throws GomqError MESSAGE_REASSIGNED, JOB_CANCELLED  the attempt has ended, or this worker has lost the job
   * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED  the name is wrong, or the job has 10,000 steps. If the handler
   *   does not catch it, the job is dead at once
   */
  step<Result>(name: string, run: () => Result): Promise<Arrived<Awaited<Result>>> {
    return this.#steps.step(name, run) as Promise<Arrived<Awaited<Result>>>
  }

  /**
   * A {@link step} that adds a child, and resolves with its result. The job is suspended meanwhile, and holds no slot:
   * the call throws, and the handler runs again from the top when the child has finished. Let that error end the
   * handler. Calls and sleeps that start together wait together.
   *
   *     const invoice = await job.call('invoice', invoices.prepare(order))
   *
   * @param child  from `queue.prepare`; or a job that exists, to wait for it
   * @throws GomqError ABORTED  the job is being suspended
   * @throws GomqError JOB_DEAD, JOB_CANCELLED  the child has failed. If the handler does not catch it, the job is dead,
   *   and its retry retries the child
   */
  call<Result>(name: string, child: CalledJob<Result>, options?: CallOptions): Promise<Result>
  /** Calls several children, and resolves with their results in the same order. It throws when all have finished. */
  call<const Children extends readonly CalledJob[]>(
    name: string,
    children: Children,
    options?: WaitOptions,
  ): Promise<{ -readonly [Index in keyof Children]: Children[Index] extends CalledJob<infer R> ? R : never }>
  call(name: string, children: CalledJob | CalledJob[], options: CallOptions = {}): Promise<unknown> {
    return this.#steps.call(name, children, options)
  }

  /**
   * A {@link step} that suspends the job as {@link call} does, for some milliseconds or until a time.
   *
   *     await job.sleep('cool off', 86_400_000)
   *
   * @param time  at most ten years, by the broker's clock
   * @throws GomqError ABORTED  the job is being suspended
   */
  sleep(name: string, time: Duration | Time, options: WaitOptions = {}): Promise<void> {
    return this.#steps.sleep(name, time, options) as Promise<void>
  }

  get #steps(): JobSteps {
    const attempt = this[internal.calls]
    return (attempt.steps ??= new JobSteps(attempt))
  }

  /**
   * Stores how far the job has come, beside its payload. Later attempts get it as `job.checkpoint`. Resolves when it is
   * on disk, and waits during an outage. Let its errors end the handler. After INVALID_ARGUMENT or MESSAGE_TOO_LARGE
   * the job is then dead at once, even if it was postponed.
   *
   *     for (let row = job.checkpoint ?? 0; row < rows.length; row++) {
   *       await pay(rows[row])
   *       await job.saveCheckpoint(row + 1)
   *     }
   *
   * @param checkpoint  plain data of up to 64 KiB. A part that would not come back as it is, such as a `Set`, is
   *   refused. No schema checks or converts it
   * @throws GomqError ABORTED  the worker is closing. The checkpoint is stored, and another worker goes on from it
   * @throws GomqError MESSAGE_REASSIGNED, JOB_CANCELLED  the attempt has ended, or this worker has lost the job
   * @throws GomqError INVALID_ARGUMENT, MESSAGE_TOO_LARGE, NO_SUCH_JOB
   */
  saveCheckpoint<Saved extends State>(checkpoint: Saved & Checkpoint<Saved>): Promise<void> {
    try {
      if (checkpoint === undefined) refuse('the checkpoint', checkpoint, 'a value, such as the number of the next step')
      return this.#watched(this.#saveCheckpoint(packCheckpoint(checkpoint)))
    } catch (error) {
      return this.#refusedSave(error as Error)
    }
  }

  /**
   * Ends this run, and makes the job `blocked` until the jobs in `after` have finished. It holds no slot meanwhile.
   * Then a handler is called again, with all attempts, and reads their ends with `job.results()`. Return after this
   * call. `children` are added in the same step, also in a thread. `transaction.suspend` can store other messages too.
   *
   *     if (job.checkpoint === undefined) return job.suspend({ after: [job.value.uploadId], checkpoint: 'uploaded' })
   *
   * @throws GomqError INVALID_ARGUMENT  an option is wrong, or the job would wait for itself, also through the keys of
   *   exclusive jobs. If the handler does not catch it, the job is dead at once
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED  a child is not kept, or your user may not see it
   * @throws GomqError  the other errors of `transaction.commit`
   */
  suspend<Saved extends State>(
    options: SuspendOptions<Saved & Checkpoint<Saved>> | SuspendWithChildren<Saved & Checkpoint<Saved>>,
  ): Promise<void> {
    const attempt = this[internal.calls]
    return unlessRefused(attempt, () => {
      const [children, others] = splitChildren(options)
      return attempt.suspend(suspensionOf(attempt, others), children)
    })
  }

  /**
   * Replaces the payload that later attempts get. To resume a long job, use {@link saveCheckpoint} instead.
   *
   * Resolves when it is on disk, and `job.value` then has it too. Call it as often as you like; each value replaces the
   * one before. It waits during an outage, and works until the handler ends, or calls `ack` or `fail`. If the
   * handler does not catch INVALID_ARGUMENT or MESSAGE_TOO_LARGE, the job is dead at once.
   *
   *     await job.update({ value: { ...job.value, nextPage: 8 } })
   *
   * @throws GomqError MESSAGE_REASSIGNED, JOB_CANCELLED  this worker no longer has the job, so the handler should end
   * @throws GomqError INVALID_ARGUMENT     the schema refuses a changed field, or would convert it again
   * @throws GomqError MESSAGE_TOO_LARGE, NO_SUCH_JOB
   */
  update(change: { readonly value: T }): Promise<void> {
    try {
      if (!isRecord(change) || change.value === undefined || Object.keys(change).length > 1)
        refuse('the update of a running job', change, '{ value }; to let the job wait, call postpone')
      return this.#watched(this.#update(change, updateTo(change.value)))
    } catch (error) {
      return this.#refusedSave(error as Error)
    }
  }

  /** Checks and stores a value, in the order of the calls. @returns what the schema has made of it @internal */
  async [internal.saveWith](
    save: Save,
    isInThread: boolean,
    objects: Objects = [],
  ): Promise<{ readonly value: unknown } | undefined> {
    const { origins, ...given } = save
    const before = this[internal.record]
    const wanted = this[internal.valueIn](updatedRecord(before, given.value!))
    const send = async (found: UpdatedPayload | undefined) => {
      const update = found === undefined || isDeepStrictEqual(found.payload, wanted) ? given : updateTo(found.payload)
      const isCheckedElsewhere = this[internal.calls].group === undefined
      const checked =
        (await this[internal.calls].saveValue(isCheckedElsewhere ? save : update)) ?? (found && { value: found.value })
      this.#handleSaved(updatedRecord(before, update.value!))
      this.#history?.addSaved(this[internal.record], wanted, objects)
      if (checked !== undefined) this[internal.withValue](checked.value)
      return checked
    }
    const answer = this.#updatedPayloadOf(wanted, origins, isInThread)
    if (!(answer instanceof Promise) && this.#checking === undefined) return send(answer)
    const saving = Promise.allSettled([this.#checking, answer]).then(async () => send(await answer))
    this.#checking = saving
    this[internal.calls].expectSave(saving)
    return saving
  }

  /** A failed batch is tried again in parts, which begin at their saved places. @internal */
  override [internal.renewed](): GroupMessage<T> {
    const job = super[internal.renewed]() as QueueJob<T>
    if (this.#isSaved) job.#handleSaved(this[internal.record])
    return job
  }

  /** Names the schema for {@link update}. @internal */
  [internal.checkWith](schema: StandardSchema | undefined): void {
    this.#schema = schema
    this.#history = undefined
  }

  /** Gives the job the value that its queue's schema has returned. @internal */
  [internal.withValue](value: unknown): this {
    // The schema of `jobKind()` returns its input.
    if (this.#schema?.['~standard'].vendor !== 'gomq') this.#history ??= new ValueHistory()
    this.#history?.addReceived(this[internal.record], value)
    return Object.defineProperty(this, 'value', { value, configurable: true })
  }

  #updatedPayloadOf(
    wanted: unknown,
    origins: readonly Origin[],
    isInThread: boolean,
  ): UpdatedPayload | Promise<UpdatedPayload> | undefined {
    if (this.#schema === undefined) return undefined
    if (this.#history === undefined) return { payload: wanted, value: wanted }
    const versions = this.#history.versions((record) => this[internal.valueIn](record), isInThread)
    return updatedPayloadOf(this.#schema, { queue: this.queue, versions, origins, wanted, isInThread })
  }

  #watched(save: Promise<void>): Promise<void> {
    const saving: Promise<void> = save.catch((error) => {
      // The end of a job must not end a process that has not awaited the call.
      if (['MESSAGE_REASSIGNED', 'JOB_CANCELLED', 'NO_SUCH_JOB', 'ABORTED'].includes(error?.code)) void silent(saving)
      if (isPermanent(error)) markRefused(this[internal.calls], error)
      throw error
    })
    return saving
  }

  /** If the handler ignores the refusal, the job fails when the handler returns. */
  #refusedSave(error: Error): Promise<void> {
    const save = RefusedSave.with(error)
    markRefused(this[internal.calls], error)
    this[internal.calls].watch(save)
    return save
  }

  async #saveCheckpoint(checkpoint: Uint8Array): Promise<void> {
    await this[internal.calls].saveCheckpoint(checkpoint).finally(() => {
      this.#state = undefined
    })
  }

  async #update(change: { readonly value: T }, update: JobUpdate): Promise<void> {
    const objects = this.#history === undefined ? [] : objectsIn(change.value)
    const isInPlace = Object.hasOwn(this, 'value') && change.value === this.value
    await this[internal.saveWith]({ ...update, origins: this.#history?.originsOf(objects) ?? [] }, false, objects)
    // A loop over the value's items goes on editing these objects, and the next save must see that.
    if (isInPlace && isDeepStrictEqual(this.value, change.value))
      Object.defineProperty(this, 'value', { value: change.value })
  }

  /** @internal */
  override [internal.handleUpdated](record: DecodedRecord): void {
    super[internal.handleUpdated](record)
    Reflect.deleteProperty(this, 'value')
  }

  #handleSaved(record: DecodedRecord): void {
    this.#isSaved = true
    this[internal.handleUpdated](record)
  }
}

/** The class of the messages that a consumer gets from this topic. */
export function messageClassOf(topic: string): typeof GroupMessage {
  return isOfQueue(topic) ? QueueJob : GroupMessage
}

function updateTo(payload: unknown): JobUpdate {
  const { value } = jobUpdateOf(encodeValue(payload, null, MESSAGE_BYTES_LIMIT), {}, undefined)
  // The bytes may be the program's own, or a view of a large buffer.
  return { value: { ...value!, bytes: new Uint8Array(value!.bytes) }, delay: null, priority: null }
}

function valueOrError(job: QueueJob): unknown {
  try {
    return job.value
  } catch (error) {
    return error
  }
}
