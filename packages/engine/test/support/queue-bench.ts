import {
  columnOf,
  GomqError,
  groupOfQueue,
  type JobColumns,
  type JobState,
  type JobTraits,
  jobTopicOf,
  type Packet,
  PacketType,
} from '@gomq/protocol'
import { allowAll } from '../../src/access/authorizer.js'
import { Principal } from '../../src/access/principal.js'
import type { Commands } from '../../src/commands.js'
import type { BulkChange } from '../../src/jobs/operating/job-commands.js'
import type { ChangedJobs, JobFilter } from '../../src/jobs/operating/job-filter.js'
import type { JobDetails } from '../../src/jobs/operating/job-reports.js'
import { batchOf } from './client-batch.js'
import { CALLER, idOf, JobBench, type NewJob } from './job-bench.js'

/** The group of the queue `q`. */
export const QUEUE: string = groupOfQueue('q')

/** A user who may do everything. */
export const OPERATOR: Principal = new Principal(allowAll, { user: null })

/** Selects all jobs. */
export const ALL_JOBS: JobFilter = {
  states: [],
  kind: null,
  tenant: null,
  isNewestFirst: false,
  after: null,
  limit: 100,
}

/** A job of the queue. Its setting `keep` holds. */
export function queueJob(number: number, more: Partial<NewJob> = {}, traits: JobTraits = {}): NewJob {
  return { number, keepMs: 0, group: QUEUE, topic: jobTopicOf(QUEUE, traits), ...more }
}

/** A {@link JobBench} with the commands behind HTTP. */
export class QueueBench extends JobBench {
  /** Adds the jobs `first`, `first + 1`, ... in one batch, as today's client does. Everything commits. */
  addMixed(first: number, traits: readonly JobTraits[], more: Partial<JobColumns> = {}): Packet | undefined {
    const requestId = this.requestId()
    const numbers = traits.map((_, i) => first + i)
    const texts = numbers.map((number) => `job ${number}`)
    const topics = columnOf(traits.map((each) => jobTopicOf(QUEUE, each)))
    const columns = { topics, keepMs: columnOf([0]), delays: columnOf([0]), ...more }
    this.packet(CALLER, {
      ...{ type: PacketType.TRANSACT, requestId, acks: [] },
      batches: [batchOf(jobTopicOf(QUEUE, {}), texts)],
      jobs: [{ group: QUEUE, keepMs: 0, ids: numbers.map(idOf), names: null, after: null, columns }],
    })
    return this.answerTo(requestId)
  }

  /** Runs a command. Everything commits. @returns a list that has its answer or its refusal, as soon as there is one */
  ask<Result>(run: (commands: Commands, reply: (result: Result | GomqError) => void) => void): (Result | GomqError)[] {
    const answers: (Result | GomqError)[] = []
    try {
      this.command((commands) => run(commands, (result) => void answers.push(result)))
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      answers.push(error)
    }
    return answers
  }

  get(number: number, user: Principal = OPERATOR): JobDetails {
    return this.ask(({ jobQueries }, reply) => jobQueries.get(user, addressOf(number), reply))[0] as JobDetails
  }

  change(
    action: Exclude<BulkChange['action'], 'cancel'>,
    number: number,
    user: Principal = OPERATOR,
  ): (ChangedJobs | GomqError)[] {
    return this.ask(({ jobCommands }, reply) => jobCommands[action](user, addressOf(number), reply))
  }

  update(
    number: number,
    { value, ...rest }: { value?: string; delay?: number; priority?: number },
    user: Principal = OPERATOR,
  ): (ChangedJobs | GomqError)[] {
    const update = {
      delay: null,
      priority: null,
      ...rest,
      value: value === undefined ? null : ({ bytes: new TextEncoder().encode(value), format: 'text' } as const),
    }
    return this.ask(({ jobUpdating }, reply) => jobUpdating.update(user, addressOf(number), update, reply))
  }

  complete(number: number): (ChangedJobs | GomqError)[] {
    return this.ask(({ jobUpdating }, reply) => jobUpdating.complete(OPERATOR, addressOf(number), null, reply))
  }

  changeAll(action: BulkChange['action'], ...states: JobState[]): (ChangedJobs | GomqError)[] {
    return this.ask(({ jobCommands }, reply) =>
      jobCommands.changeAll(OPERATOR, QUEUE, { ...ALL_JOBS, states, action }, reply),
    )
  }
}

const addressOf = (number: number) => ({ group: QUEUE, id: idOf(number), name: null })

/** The numbers of the jobs of {@link jobsInEveryState}. */
export const JOB_IN: Readonly<Record<JobState, number>> = {
  done: 1,
  dead: 2,
  retrying: 3,
  inWork: 4,
  queued: 5,
  delayed: 6,
  cancelled: 7,
  blocked: 8,
}

/** A queue with one job in each state. The one in work is on its second attempt, at the worker on connection 1. */
export function jobsInEveryState(): QueueBench {
  const bench = new QueueBench()
  bench.work(1, { settings: {}, messages: 5 }, QUEUE)
  bench.add(...[1, 2, 3, 4].map((number) => queueJob(number, { name: `name ${number}` })))
  const handed = bench.takeHanded(1)
  bench.sendBegin(1, handed)
  bench.sendDone(1, handed[0]!, 'fine')
  const details = { code: 'E_DOWN', causes: null, stack: null }
  bench.settle(1, [handed[1]!], 'dead', { reason: 'down for good', details })
  bench.settle(1, [handed[2]!], 'retry', { reason: 'down for now', details, delayMs: 60_000 })
  bench.settle(1, [handed[3]!], 'retry', { reason: 'down once', delayMs: 0 })
  bench.pass(10)
  bench.sendBegin(1, bench.takeHanded(1), 'stored')
  bench.add(
    queueJob(5, {}, { kind: 'k', tenant: 't' }),
    queueJob(6, { delay: 60_000 }),
    queueJob(7),
    queueJob(8, { after: [5] }),
  )
  bench.cancel(7)
  return bench
}
