import type { AnswerOf, FailedAttempt, JobChoice, JobInfo } from '@gomq/api'
import type { Commands, JobDetails, JobLine } from '@gomq/engine'
import { JobEffect } from '@gomq/engine'
import type { ListedJob } from '@gomq/protocol'
import { GomqError, missingResultError, partsOfProcess } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { statsOf } from '../../../measuring/stats.js'
import { commandAnswer } from '../command-answer.js'
import { givenBy } from '../given-by.js'
import type { Handlers } from '../handler.js'
import { rawValueJson } from '../messages/message-json.js'
import { storedRecords } from '../messages/stored-records.js'
import { jobConsequences, withEffect } from '../plans/effect.js'
import type { Requester } from '../requester.js'
import { storedChange } from '../stored-change.js'
import { withWaits } from '../waits/wait-json.js'
import { failureJson, readFailures } from './failure-json.js'
import { addressOf } from './job-address.js'
import { childJson, jobJson, wholeJobJson, withShortValues } from './job-json.js'

/** Most parents that the answer about a job names. */
const PARENTS_MAX = 10

type JobRequest = Parameters<Commands['jobs']['ask']>[1]

/** The operations on jobs. The engine checks who may see and cancel a job. */
export function jobHandlers(broker: Broker): Pick<Handlers, 'getJob' | 'cancelJob' | 'getJobChildren'> {
  return {
    getJob: async ({ waitMs = 0, valueLength, raw, ...choice }, { requester, hold, whenGone, willWait }) => {
      if (waitMs > 0) willWait?.('watch')
      const asking = ask(broker, requester, choice, { action: 'result', waitMs })
      let stopChecks = () => {}
      const revoked = new Promise<never>((_, reject) => (stopChecks = requester.whileKnown(reject)))
      const [job] = await Promise.race([asking, revoked, ...(whenGone ? [whenGone()] : [])]).finally(() => {
        stopChecks()
        // The user may have been removed during the wait.
        requester.askAgain()
      })
      // A wait is how a result is read.
      if (waitMs > 0) checkHasResult(job!)
      const described = await describeJob(broker, requester, job!.id)
      hold((job!.result?.byteLength ?? 0) + (described?.message?.byteLength ?? 0))
      const whole = described && {
        ...wholeJobJson(described, broker.nowMs()),
        ...(raw && described.message !== null && rawValueJson(storedRecords(described.message))),
        failures: await failuresOf(broker, requester, job!),
        ...(await historyOf(broker, requester, job!)),
        ...(await parentsOf(broker, requester, job!)),
      }
      return withWaits(broker, requester, [withShortValues(whole ?? jobJson(job!), valueLength)])[0]!
    },
    cancelJob: async ({ children, dryRun = false, ...choice }, caller) => {
      const { requester, memory } = caller
      const effect = new JobEffect(requester, dryRun)
      const { answer } = await storedChange(
        broker,
        memory,
        (isCancelled: boolean) => ({
          answer: withEffect(dryRun ? {} : { isCancelled }, jobConsequences(effect.consequences), dryRun),
        }),
        ({ jobs }, _, reply) =>
          jobs.cancel(
            requester,
            addressOf(choice),
            givenBy(caller, reply),
            children ? { refuse: reply } : undefined,
            effect,
          ),
      )
      return answer as AnswerOf<'cancelJob'>
    },
    getJobChildren: async ({ from = 0, partial, ...choice }, { requester, hold }) => {
      const [parent] = await ask(broker, requester, choice, { action: 'status' })
      const children = await ask(broker, requester, { id: parent!.id }, { action: 'children', from })
      for (const child of partial ? [] : children) if (child !== null) checkHasResult(child)
      hold(children.reduce((bytes, child) => bytes + (child?.result?.byteLength ?? 0), 0))
      const end = from + children.length
      return {
        children: children.map((child) => (child?.id ? childJson(child) : null)),
        next: end < parent!.children ? end : null,
      }
    },
  }
}

/** The job whose message is or was at this offset; undefined if there is none that the requester may see. */
export async function jobAt(broker: Broker, requester: Requester, offset: number): Promise<JobInfo | undefined> {
  if (!statsOf(broker).jobs) return undefined
  const id = await broker.command(({ jobs }) => jobs.idAt(offset))
  if (id === undefined) return undefined
  try {
    const [job] = await ask(broker, requester, { id }, { action: 'result' })
    const { completedBy } = (job!.state === 'done' && (await describeJob(broker, requester, id))) || {}
    return withWaits(broker, requester, [{ ...jobJson(job!), ...(completedBy !== undefined && { completedBy }) }])[0]
  } catch (error) {
    if (['NO_SUCH_JOB', 'NOT_AUTHORIZED'].includes(GomqError.from(error).code)) return undefined
    throw error
  }
}

/** Refuses the read of a result that was not stored, because its reader would take `null` for the result. */
function checkHasResult(job: ListedJob): void {
  const missing = missingResultError(job)
  if (missing === undefined) return
  // A worker may have sent any code, and callers send their request again after some.
  throw missing.code === 'MESSAGE_TOO_LARGE' ? missing : new GomqError('INVALID_ARGUMENT', missing.message)
}

/** Asks the engine about one job. */
export function ask(
  broker: Broker,
  requester: Requester,
  choice: JobChoice,
  asked: Pick<JobRequest, 'action'> & Partial<JobRequest>,
): Promise<(ListedJob | null)[]> {
  const fields = { ...addressOf(choice), waitMs: 0, seen: null, from: 0, ...asked }
  return commandAnswer(broker, ({ jobs }, nowMs, then) => jobs.ask(requester, fields, nowMs, then))
}

/** Undefined: the job has just been forgotten, or its message is damaged. @throws GomqError NOT_AUTHORIZED */
export async function describeJob(broker: Broker, requester: Requester, id: string): Promise<JobDetails | undefined> {
  try {
    return await broker.whileServing(
      commandAnswer<JobDetails>(broker, ({ jobQueries }, _, then) =>
        jobQueries.get(requester, addressOf({ id }), then),
      ),
    )
  } catch (error) {
    if (['NO_SUCH_JOB', 'CORRUPT_BATCH'].includes(GomqError.from(error).code)) return undefined
    throw error
  }
}

async function parentsOf(broker: Broker, requester: Requester, { id }: ListedJob): Promise<Pick<JobInfo, 'parents'>> {
  const parents = await commandAnswer<string[]>(broker, ({ jobQueries }, _, then) =>
    then(jobQueries.parentsOf(requester, id, PARENTS_MAX)),
  )
  return parents.length === 0 ? {} : { parents }
}

/** The lines of the job's log, and its runs that have suspended. */
async function historyOf(
  broker: Broker,
  requester: Requester,
  { id, topic }: ListedJob,
): Promise<Pick<JobInfo, 'logs' | 'suspensions'>> {
  const lines = await broker.whileServing(
    commandAnswer<JobLine[]>(broker, ({ jobQueries }, _, then) => jobQueries.linesOf(id, then)),
  )
  const logs = lines.flatMap(({ attempt, atMs, text, run }) => (run ? [] : { attempt, at: atMs, text }))
  const suspensions = lines.flatMap(({ attempt, atMs, run }) => {
    if (run === undefined) return []
    const worker = seesWorkers(requester, topic)
      ? { worker: run.worker, ...partsOfProcess(run.process) }
      : { worker: null }
    return { attempt, startedAt: run.startedMs, at: atMs, ...worker }
  })
  return { ...(logs.length > 0 && { logs }), ...(suspensions.length > 0 && { suspensions }) }
}

function seesWorkers(requester: Requester, topic: string): boolean {
  return requester.isMonitor || requester.mayManage([topic])
}

/** A user who has only added the job sees its errors, but not the workers and their stacks. */
async function failuresOf(
  broker: Broker,
  requester: Requester,
  { group, topic, offset }: ListedJob,
): Promise<FailedAttempt[]> {
  return (await readFailures(broker, group, offset)).map((failed) =>
    failureJson(failed, seesWorkers(requester, topic), requester.maySee(topic)),
  )
}
