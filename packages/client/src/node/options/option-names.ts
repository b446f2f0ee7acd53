import { RETRY_NAMES } from '@gomq/protocol'
import { checkIfOptions } from './extra-options.js'
import { isRecord, type OptionRules, optionRules, refuse, refuseOthers } from './option-rules.js'
import { type WithoutTemporal, withoutTemporal } from './temporal.js'

/** The fields of the option `retry`. */
export const RETRY_RULES: OptionRules = optionRules({}, 'retry', RETRY_NAMES)

const SETTING = 'give it to mq.queue(name, { … })'
const WORKER = 'give it to queue.work(handler, { … })'
const TRAIT = 'give it to queue.add(value, { … })'

/**
 * What to write in place of an option of BullMQ, of pg-boss, of a group, or of another call of a queue. A key that
 * begins with a call is only for that call.
 */
const ADVICE: ReadonlyMap<string, string> = new Map([
  ['attempts', 'write maxAttempts, for the queue or for one job'],
  ['retryLimit', 'write maxAttempts, which also counts the first attempt'],
  ['backoff', 'write retry: { firstMs, maxMs } or retry: { delaysMs }, for the queue or for one job'],
  ['retryDelay', 'write retry: { delaysMs }'],
  ['jobId', 'give unique to add, and find the job with queue.find; dedupeId also holds after its end'],
  ['singletonKey', 'give unique to add'],
  ['deduplication', 'give unique or dedupeId to add'],
  ['removeOnComplete', 'give keep: { done: { count, ms } } to mq.queue'],
  ['removeOnFail', 'give keep: { dead: { count, ms } } to mq.queue'],
  ...['timeout', 'expireInSeconds'].map(
    (name) => [name, 'to limit the time of a handler, give attemptTimeoutMs to add, or timeoutMs to work'] as const,
  ),
  ['delay', 'give delayMs to add'],
  ['startAfter', 'give delayMs or deliverAt to add'],
  ['name', 'give kind to add'],
  ['work name', 'a worker is named by its client, so give clientId to connect'],
  ['queue name', 'the name is the first argument of mq.queue'],
  ['set name', 'a queue keeps its name'],
  ['set kinds', SETTING],
  ['data', 'write value'],
  ['opts', 'put options such as delayMs beside the value'],
  ['parent', 'add the children first, and give after to the parent'],
  ['failParentOnFailure', 'leave it out: by default a parent fails with its child'],
  ...['ignoreDependencyOnFailure', 'removeDependencyOnFailure', 'continueParentOnFailure'].map(
    (name) =>
      [
        name,
        "give onChildFailure: 'run' to the parent, which then runs when all children have ended, even if some failed",
      ] as const,
  ),
  ['repeat', 'use queue.schedule'],
  ['lifo', 'the oldest job goes first; give urgent ones a priority'],
  ['limiter', 'give rate: { count, perMs } to mq.queue'],
  ['ratePerSec', 'give rate: { count, perMs: 1000 } to mq.queue'],
  ['maxStalledCount', 'give maxInterruptions to mq.queue'],
  ['maxInterruptions', SETTING],
  ['events', SETTING],
  ['lockDuration', 'give ackTimeoutMs to mq.queue'],
  ['defaultJobOptions', 'give maxAttempts, retry and keep to mq.queue itself'],
  ['connection', 'the queue uses the connection of its client'],
  ['from', 'a queue skips nothing, so leave it out'],
  ['group', 'a queue has a group of its own, so leave it out'],
  ['orderBy', 'jobs with the same key always keep their order, so leave it out'],
  ['storeQos0', 'a queue gets no published messages; give it to mq.worker, with a group'],
  ['priorities', 'give priority to add'],
  ...['maxAttempts', 'retry', 'ackTimeoutMs', 'inWorkMax', 'rate', 'keep', 'deadLetterTopic', 'tenants', 'schema'].map(
    (name) => [name, SETTING] as const,
  ),
  ...['concurrency', 'batch', 'prefetch'].map((name) => [name, WORKER] as const),
  ...['priority', 'unique', 'delayMs', 'keepMs', 'attemptTimeoutMs'].map((name) => [name, TRAIT] as const),
])

/**
 * Refuses the options that a call of a queue does not have, and returns the options {@link withoutTemporal}.
 * @throws GomqError INVALID_ARGUMENT  says what to write instead
 */
export function checkNames<Options extends object>(
  call: string,
  options: Options,
  known: readonly string[],
): WithoutTemporal<Options> {
  if (!isRecord(options)) {
    const hint = call === 'add' ? ', after the value; a name for the job is the option kind' : ''
    refuse(`the last argument of ${call}`, options, `an object of options${hint}`)
  }
  const others = Object.keys(options).filter(
    (name) => !known.includes(name) && options[name as keyof Options] !== undefined,
  )
  refuseOthers(others, known, call, adviceOn)
  checkIfOptions((options as { readonly retry?: unknown }).retry, RETRY_RULES)
  return withoutTemporal(options)
}

function adviceOn(name: string, call?: string): string | undefined {
  return ADVICE.get(`${call} ${name}`) ?? ADVICE.get(name)
}
