import {
  columnOf,
  delayedTopicOf,
  GomqError,
  isOfQueue,
  type JobreqPacket,
  type JobrespPacket,
  type JobSelection,
  jobTopicOf,
  laneOf,
  PacketType,
  type QueuereqPacket,
  type QueuerespPacket,
  type TransactedPacket,
  topicOf,
} from '@gomq/protocol'
import { ClientProcess } from '../clients/client-process.js'
import { messageBatch } from '../clients/message-batch.js'
import type { Outcome } from '../history.js'
import type { World } from '../world.js'
import type { Job } from './job-history.js'
import { FOR_EVER_MS, type JobPlan } from './job-plan.js'
import { jobValue } from './job-value.js'

const ALL: JobSelection = { states: [], kind: null, tenant: null, isNewestFirst: false, after: null, limit: 40 }

/** The requests of a program about the jobs of one queue or group, through a client's session. */
export class JobClient {
  readonly process: ClientProcess
  readonly #world: World
  readonly #plan: JobPlan
  /** The calls of {@link add} that are known to be stored. */
  readonly #stored: { readonly call: number; readonly lanes: readonly string[]; readonly offset: number }[] = []
  #calls = 0

  constructor(name: string, world: World, plan: JobPlan) {
    this.process = new ClientProcess(name, name, world, () => world.report('service resumes', `${name} is expelled`))
    this.#world = world
    this.#plan = plan
  }

  /**
   * Adds jobs in one transaction.
   * @param batches     the jobs of each differ only in their keys
   * @param hasColumns  whether batches in a row are joined if they can be; otherwise each has its long topic
   */
  add(batches: readonly (readonly Job[])[], hasColumns: boolean): Promise<Outcome> {
    const long = this.#formOf(batches, false)
    const form = hasColumns ? this.#formOf(joined(batches), true) : long
    return new Promise((settle) => {
      const reject = ({ code }: GomqError) => settle(code === 'OUTCOME_UNKNOWN' || code === 'TIMEOUT' ? 'info' : 'fail')
      const call = this.#calls++
      const resolve = (answer: TransactedPacket) => {
        this.#checkStored(call, long.batches.map(topicOf).map(laneOf), answer)
        settle('ok')
      }
      const waiter = { resolve, reject }
      const options = { ids: form.ids, jobs: form.jobs, withLongTopics: hasColumns ? () => long : undefined }
      this.process.session.transact(form.batches, [], waiter, this.process.nowMs(), options)
      this.process.flush()
    })
  }

  #checkStored(call: number, lanes: readonly string[], { baseOffsets, knownJobs }: TransactedPacket): void {
    if (knownJobs?.length) return this.#world.report('a resent add has the same answer', `add ${call} is a duplicate`)
    const offset = baseOffsets[0]!
    for (const other of this.#stored)
      if (other.lanes.some((lane) => lanes.includes(lane)) && (other.call - call) * (other.offset - offset) < 0)
        this.#world.report('adds are stored in order', `adds ${call} and ${other.call} are swapped`)
    this.#stored.push({ call, lanes, offset })
  }

  #formOf(batches: readonly (readonly Job[])[], hasColumns: boolean) {
    const { group, settings } = this.#plan
    const nowMs = this.process.nowMs()
    const messages = batches.map((jobs) => {
      const { traits, dueMs, key } = jobs[0]!
      const topic = isOfQueue(group) ? jobTopicOf(group, hasColumns ? { priority: traits.priority } : traits) : group
      const options = { delayMs: dueMs && dueMs - nowMs, ...(key && { keys: jobs.map((job) => job.key!) }) }
      const values = jobs.map(({ id }) => jobValue(id))
      return messageBatch(this.#world, dueMs > 0 ? delayedTopicOf(topic) : topic, values, options)
    })
    const idsOf = (jobs: readonly Job[]) => jobs.map(({ id }) => id)
    const described = batches.map((jobs) => ({
      group,
      ids: idsOf(jobs),
      names: null,
      after: jobs[0]!.after.length > 0 ? idsOf(jobs[0]!.after) : null,
      ...(isOfQueue(group) ? { keepMs: 0, settings } : { keepMs: FOR_EVER_MS }),
      columns: hasColumns
        ? {
            topics: columnOf(jobs.map(({ traits }) => jobTopicOf(group, traits))),
            keepMs: columnOf([0]),
            delays: columnOf(jobs.map(({ dueMs }) => dueMs && dueMs - nowMs)),
          }
        : null,
    }))
    return { batches: messages, ids: undefined, jobs: described }
  }

  askJob(action: JobreqPacket['action'], id: string, waitMs = 0): Promise<JobrespPacket | GomqError> {
    const { group } = this.#plan
    return this.#ask({ type: PacketType.JOBREQ, action, group, id, name: null, waitMs, seen: null, from: 0 })
  }

  askQueue(
    action: QueuereqPacket['action'],
    id: string | null = null,
    selection: JobSelection | null = null,
  ): Promise<QueuerespPacket | GomqError> {
    return this.#ask({ type: PacketType.QUEUEREQ, action, ...this.#plan, id, selection })
  }

  /** Repeats the call until it succeeds. */
  async insist(action: 'pause' | 'resume'): Promise<void> {
    while ((await this.askQueue(action)) instanceof GomqError) await this.sleep(100)
  }

  /** Lists or removes jobs, page by page. */
  async askPages(
    action: 'list' | 'remove',
    selection: Partial<JobSelection>,
  ): Promise<QueuerespPacket['jobs'] | GomqError> {
    const page = await this.askQueue(action, null, { ...ALL, ...selection })
    if (page instanceof GomqError) return page
    const rest = page.next === null ? [] : await this.askPages(action, { ...selection, after: page.next })
    return rest instanceof GomqError ? rest : [...page.jobs, ...rest]
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.process.schedule(ms, resolve))
  }

  #ask<T>(request: Parameters<ClientProcess['session']['request']>[0]): Promise<T | GomqError> {
    return new Promise((settle) => {
      this.process.session.request(
        request,
        { resolve: (answer) => settle(answer as T), reject: settle },
        this.process.nowMs(),
      )
      this.process.schedule(0, () => this.process.flush())
    })
  }
}

function joined(batches: readonly (readonly Job[])[]): Job[][] {
  const shapeOf = ([job]: readonly Job[]) => `${job!.traits.priority ?? 0} ${!job!.dueMs} ${!job!.key}`
  const all: Job[][] = []
  for (const jobs of batches)
    if (all.length > 0 && shapeOf(all.at(-1)!) === shapeOf(jobs)) all.at(-1)!.push(...jobs)
    else all.push([...jobs])
  return all
}
