import {
  BatchBuilder,
  DeliveredRecords,
  encodeStep,
  GomqError,
  groupOfQueue,
  JOB_HEADER,
  jobTopicOf,
  MESSAGE_BYTES_LIMIT,
  NO_PRODUCER,
  type PackedResult,
  packResult,
  type Step,
  stepsIn,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { encodeValue } from '../../session/value-codec.js'
import { newJobId } from '../jobs/job-ids.js'
import { unpacked } from '../jobs/job-results.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import { checkNames } from '../options/option-names.js'
import { refuse } from '../options/option-rules.js'
import { QueueJob } from '../queues/queue-job.js'
import type { MessageOwner } from '../subscribing/message.js'
import { ThreadAttempt } from '../threads/thread-attempt.js'
import { errorFrom, type MessageMethod, type PlainError } from '../threads/thread-messages.js'
import { messageOf } from '../thrown-value.js'
import { afterSteps } from './after-steps.js'
import type { PreparedJob } from './prepared-job.js'
import type { StepSuspension } from './step-waits.js'

/** Options of {@link testSteps}. */
export interface TestStepsOptions {
  /** By name, the results of steps that an earlier attempt has stored. Their functions do not run. */
  readonly stored?: Readonly<Record<string, unknown>> | undefined
  /** Stands for the workers of the children: gets a child, or the id of one that exists, and returns or throws. */
  readonly child?: // biome-ignore lint/suspicious/noExplicitAny: a test knows the values of its children
  ((child: { readonly id: string; readonly queue?: string; readonly value?: any }) => unknown) | undefined
}

/** What {@link testSteps} resolves with. */
export interface TestedSteps<Result> {
  /** What the last run of the handler has returned. */
  readonly result: Result
  /** The names of the job's steps, calls and sleeps, in the order in which they were stored. */
  readonly steps: string[]
}

const OWNER: MessageOwner = {
  qos: 1,
  parsesJson: true,
  isRetained: () => false,
  publish: () => Promise.reject(new GomqError('INVALID_ARGUMENT', 'a job of testSteps has no broker')),
  ack: () => undefined,
  transacted: () => undefined,
  settled: () => Promise.resolve(),
}

/**
 * Runs a handler with named steps without a broker, for a unit test. As in a worker, it runs again from the top after
 * each call and sleep. A sleep is over at once. It rejects if the handler throws or fails its job.
 *
 *     const { result, steps } = await testSteps(refund, { id: 7 }, { child: () => ({ isHigh: false }) })
 */
export async function testSteps<Value, Result>(
  handler: (job: QueueJob<Value>) => Result,
  value: Value,
  options: TestStepsOptions = {},
): Promise<TestedSteps<Awaited<Result>>> {
  const { stored = {}, child } = checkNames('testSteps', options, ['stored', 'child'])
  const broker = new PretendedBroker(child)
  for (const [name, result] of Object.entries(stored)) broker.add({ name, kind: 'step', results: [packed(result)] })
  const builder = new BatchBuilder(jobTopicOf(groupOfQueue('test'), {}), 1)
  const content = encodeValue(value, { [JOB_HEADER]: newJobId() }, MESSAGE_BYTES_LIMIT)
  builder.append({ timestampDeltaMs: 0, key: null, ...content })
  const batch = builder.finish({ baseTimestampMs: Date.now(), ...NO_PRODUCER }, crc32)
  const facts = { attempt: 1, traits: { maxAttempts: 1, tenantsBy: undefined }, resultBytesMax: MESSAGE_BYTES_LIMIT }
  for (;;) {
    const records = DeliveredRecords.ofBatch(batch, crc32)
    const job = new QueueJob<Value>(records, 0, OWNER, (own) => new ThreadAttempt(own, facts, broker))
    const result = (await afterSteps([job], handler(job))) as Awaited<Result>
    if (!(await broker.resumes())) return { result, steps: [...stepsIn(broker.records).keys()] }
  }
}

/** Answers the calls of an attempt. What only a broker would keep, such as output, is dropped. */
class PretendedBroker {
  readonly records: Uint8Array[] = []
  readonly #child: TestStepsOptions['child']
  #suspension: StepSuspension | undefined
  #failure: { readonly error: unknown } | undefined

  constructor(child: TestStepsOptions['child']) {
    this.#child = child
  }

  progress(): void {}
  log(): void {}
  charge(): void {}

  async call<Result>(method: MessageMethod, argument?: unknown): Promise<Result> {
    const { error } = Object(argument) as { error?: PlainError }
    if (method === 'storeStep') this.records.push(argument as Uint8Array)
    else if (method === 'fail') this.#failure = { error: error ? errorFrom(error) : new Error('the job has failed') }
    else if (method === 'suspend') refuse('job.suspend', 'a call', 'steps; test it with startTestBroker')
    else if (method === 'suspendAsDecided') {
      // The handler's own error then comes through.
      if ((argument as StepSuspension)[0].onChildFailure) throw new GomqError('JOB_DEAD', 'a child has failed')
      this.#suspension = argument as StepSuspension
    }
    const answers: Partial<Record<MessageMethod, unknown>> = {
      readSteps: this.records,
      childrenFrom: [],
      decideToSuspend: true,
    }
    return answers[method] as Result
  }

  add(step: Pick<Step, 'name' | 'kind'> & Partial<Step>): void {
    this.records.push(encodeStep({ startedMs: Date.now(), ...step }))
  }

  /** Runs the children for which the job is suspended. @returns false if the job has ended */
  async resumes(): Promise<boolean> {
    if (this.#failure !== undefined) throw this.#failure.error
    if (this.#suspension === undefined) return false
    const [{ after, steps }, added] = this.#suspension
    this.#suspension = undefined
    const children = [...after.map((id) => ({ id })), ...added.map(shownChild)]
    if (children.length > 0 && this.#child === undefined)
      refuse('child', undefined, 'a function, because the handler calls children')
    const ends = await Promise.allSettled(children.map(async (child) => this.#child!(child)))
    for (const { name, children: indexes, delay } of steps!) {
      const own = indexes.map((index) => ends[index]!)
      const results = own.flatMap((end) => (end.status === 'fulfilled' ? packed(end.value) : []))
      const failed = own.find((end) => end.status === 'rejected')
      this.add({
        name,
        kind: delay === null ? 'call' : 'sleep',
        results,
        failure: failed ? failedChild(failed.reason) : null,
      })
    }
    return true
  }
}

function shownChild({ '~settings': _, '~id': id, ...child }: PreparedJob): ChildJob & { readonly id: string } {
  return { ...child, value: unpacked(packed(child.value).value), id: id ?? newJobId() }
}

function failedChild(thrown: unknown): Step['failure'] {
  const { code } = Object(thrown)
  return {
    id: newJobId(),
    group: '',
    state: 'dead',
    code: typeof code === 'string' ? code : null,
    error: messageOf(thrown),
  }
}

function packed(result: unknown): PackedResult {
  return result === undefined ? { value: null, code: null, error: null } : packResult(result, MESSAGE_BYTES_LIMIT)
}
