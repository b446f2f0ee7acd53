import assert from 'node:assert/strict'
import {
  appendTimeMsOf,
  baseOffsetOf,
  columnOf,
  DEDUPE_MS_MAX,
  type DescribedJob,
  decodeUtf8,
  GomqError,
  GROUP_ACK_TIMEOUT_MS_MAX,
  JOB_STATES,
  type JobHolder,
  type JobreqPacket,
  type JobState,
  type JobUpdate,
  type JobWaitReason,
  jobTopicOf,
  type ListedJob,
  nextOffsetOf,
  type Offset,
  type PackedResult,
  type Packet,
  PacketType,
  type QueuereqPacket,
  START_PERMIT_MS,
  type Suspension,
  type SuspensionTerms,
  tenantLevelOf,
  topicOf,
} from '@gomq/protocol'
import type { Commands } from '../../src/commands.js'
import type { ReceiptErrors } from '../../src/groups/http-workers/http-worker-commands.js'
import { JobEffect } from '../../src/jobs/operating/job-effect.js'
import type { ChangedJobs, JobFilter } from '../../src/jobs/operating/job-filter.js'
import type { JobPage } from '../../src/jobs/operating/job-queries.js'
import { storedRecord } from '../../src/records/stored-record.js'
import type {
  Action,
  Details,
  Filter,
  NewJob,
  Outcome,
  QueueCalls,
  Settings,
  Status,
  Update,
  Waiting,
} from '../../src/testing/calls.js'
import { HANDED_OVER } from '../../src/testing/calls.js'
import { batchOf } from '../support/client-batch.js'
import { NATIVE } from '../support/engine-bench.js'
import { GroupBench, type Handed } from '../support/group-bench.js'
import { CALLER, idOf, numberOf } from '../support/job-bench.js'
import { OPERATOR, QUEUE } from '../support/queue-bench.js'
import { storedEvents } from '../support/stored-events.js'
import { itemsOf } from '../support/taking-bench.js'

const SQS_WORKER = { principal: OPERATOR, remote: 'sqs' }
const PAGE_JOBS = 3
/** Far below the default, so that a crash takes next to no time. */
const RETURN_MS = 5
/** The longest that any call may wait for a timer of the engine. */
const ANSWER_MS_MAX = 150
/** The engine's time when the model's is 0. It is a date, as `deliverAt` needs. */
const START_MS = 1_800_000_000_000

/** The limits of an engine. Tiny ones let a few jobs do what otherwise takes thousands. */
export type Limits = NonNullable<ConstructorParameters<typeof GroupBench>[0]>

/** A slot of a worker. Those of one worker share a connection. */
interface Worker {
  /** What its attempt has charged. */
  total?: number
  readonly connection: number
  readonly job: Handed
  readonly progress?: string
}

/**
 * A queue in the real engine, used by packets and by the commands behind HTTP. A call returns as soon as it has its
 * answer, so the engine may still be busy with its consequences.
 */
export class EngineQueue implements QueueCalls {
  hasKilledWorker = false
  readonly bench: GroupBench
  /** By job id: what HTTP and SQS workers have received, the newest first. */
  readonly receipts: Map<number, { readonly receipt: string; readonly offset: number }[]> = new Map()
  /** The ids of the jobs that an HTTP worker has prefetched, and returned. */
  readonly prefetched: Set<number> = new Set()
  #crashedMs = Number.NEGATIVE_INFINITY
  /** If set, the broker crashes after so many turns of the next change, and the client sends that call again. */
  crashesAfter: number | undefined
  /** By the id of its job. */
  readonly #workers = new Map<number, Worker>()
  /** By job id: the delivery of its latest attempt. */
  readonly #holders = new Map<number, JobHolder | string>()
  readonly #suspended = new Set<number>()
  readonly #added = new Map<number, NewJob & Pick<Update, 'value'>>()
  /** The connection of the worker that waits for a job. */
  #idle: number | undefined
  #nextConnection = CALLER + 1

  constructor(settings: Settings, limits: Limits) {
    const times = { groupReturnMs: RETURN_MS, nowMs: START_MS }
    this.bench = new GroupBench({ ...limits, ...times })
    this.bench.connect(CALLER, 'caller', { features: NATIVE })
    // With `create` alone, a producer's attempts and retries would not be those of the queue.
    for (const action of ['create', 'set'] as const) this.#askQueue(action, { settings: groupSettingsOf(settings) })
  }

  add(jobs: readonly NewJob[], group: string = QUEUE): (number | null)[] {
    return this.#transact(jobs, group, CALLER)
  }

  #transact(jobs: readonly NewJob[], group: string, from: number, suspensions?: Suspension[]): (number | null)[] {
    // Clients of this release and of 0.5.0 take turns.
    const hasColumns = group === QUEUE && (jobs[0]?.id ?? 0) % 3 > 0
    const make = () => ({
      type: PacketType.TRANSACT,
      acks: [],
      suspensions,
      ...this.#contentOf(jobs, group, hasColumns),
    })
    const { knownJobs } = this.#request(PacketType.TRANSACTED, true, make, from)
    return jobs.map(({ id }) => {
      const earlier = knownJobs?.find((_, i) => i % 2 === 1 && knownJobs[i - 1] === idOf(id)) ?? idOf(id)
      return earlier === '' ? null : Number.parseInt(earlier, 16)
    })
  }

  #contentOf(jobs: readonly NewJob[], group: string, hasColumns: boolean) {
    for (const job of jobs) this.#added.set(job.id, job)
    const batches = inBatches(jobs, hasColumns)
    return {
      batches: batches.map((alike) => this.#batchOf(group, alike, hasColumns)),
      ids: batches.map((alike) => {
        const {
          id,
          dedupeId,
          dedupeMs,
          maxWaitMs = DEDUPE_MS_MAX,
          replace = false,
        } = alike.find((job) => job.dedupeId) ?? alike[0]!
        const ids = alike.map((job) => job.dedupeId ?? '')
        return dedupeId === undefined
          ? null
          : { ids, dedupeMs: dedupeMs ?? maxWaitMs, isReplacing: replace, callId: id }
      }),
      jobs: batches.map((alike) => {
        const { keepMs = 0, after, onChildFailure, uniqueWhile, unique } = alike.find((job) => job.unique) ?? alike[0]!
        return {
          ...{ group, keepMs, ids: alike.map(({ id }) => idOf(id)), after: after?.map(idOf) ?? null },
          names: unique === undefined ? null : alike.map((job) => job.unique ?? null),
          onChildFailure,
          isExclusive: alike[0]!.isExclusive,
          isUniqueWhileWaiting: uniqueWhile === 'waiting',
          columns: hasColumns
            ? {
                topics: columnOf(alike.map((job) => jobTopicOf(group, job))),
                keepMs: columnOf(alike.map((job) => job.keepMs ?? 0)),
                delays: columnOf(alike.map((job) => this.#delayOf(job))),
              }
            : null,
        }
      }),
    }
  }

  /** A parent travels as a delayed message, whose time has passed. */
  #delayOf({ delayMs, isAtTime, after }: NewJob): number {
    return delayMs === undefined ? (after ? START_MS : 0) : delayMs + (isAtTime ? this.bench.nowMs : 0)
  }

  #batchOf(group: string, alike: readonly NewJob[], hasColumns: boolean): Uint8Array {
    const { key, priority, ttlMs = 0 } = alike[0]!
    const delay = this.#delayOf(alike[0]!)
    const keys = key === undefined ? {} : { keys: alike.map((job) => job.key!) }
    const values = alike.map(({ id }) => `job ${id}`)
    return batchOf(jobTopicOf(group, hasColumns ? { priority } : alike[0]!), values, {
      delay,
      ttlMs,
      ...keys,
      headers: HEADERS,
    })
  }

  cancel(id: number, withChildren = false): boolean {
    return this.#askJob('cancel', { id: idOf(id), withChildren }).isCancelled
  }

  change(action: Action, id: number, withChildren = false): void {
    this.#askQueue(action, { id: idOf(id), withChildren })
  }

  complete(id: number, result: string | null): void {
    this.#askQueue('complete', { id: idOf(id), result: result === null ? null : utf8(result) })
  }

  startOver(id: number): void {
    this.#askQueue('retry', { id: idOf(id), clearsCheckpoint: true })
    if (this.#suspended.delete(id)) this.#added.set(id, { ...this.#added.get(id)!, after: [] })
  }

  saveCheckpoint(id: number, checkpoint: string): void {
    const update = { value: null, delay: null, priority: null, checkpoint: utf8(checkpoint) }
    const holder = this.#holders.get(id)!
    if (typeof holder === 'string') return this.#saveWithReceipt(id, update, holder)
    // The broker knows a worker that has left only by its client id.
    const hasLeft = holder.member !== this.#idle && this.#jobsOf(holder.member).length === 0
    const from = hasLeft ? this.#nextConnection++ : CALLER
    if (hasLeft) this.bench.connect(from, `c${holder.member}`, { features: NATIVE })
    this.#askQueue('update', { id: idOf(id), update, holder }, from)
  }

  #saveWithReceipt(id: number, update: JobUpdate, receipt: string): void {
    const address = { group: QUEUE, id: idOf(id), name: null }
    this.#command(({ jobUpdating }, reply) => jobUpdating.save(OPERATOR, address, update, receipt, reply))
  }

  save(id: number, value: string): void {
    this.update(id, { value }, this.#holders.get(id))
  }

  update(id: number, update: Update, holder?: JobHolder | string): void {
    const { delayMs: delay = null, priority = null } = update
    const value =
      update.value === undefined ? null : ({ bytes: utf8(valueOfJob({ id, ...update })), format: 'text' } as const)
    if (typeof holder === 'string') this.#saveWithReceipt(id, { value, delay, priority }, holder)
    else this.#askQueue('update', { id: idOf(id), update: { value, delay, priority }, holder })
    this.#added.set(id, { ...this.#added.get(id)!, ...update })
  }

  /** Also checks the dry run. Between two pages, `keep` may take the children of the removed jobs. */
  changeAll(action: Action | 'cancel', filter: Filter): number {
    const released = new JobEffect(OPERATOR, true)
    const planned = this.#changeAll(action, filter, released)
    const count = this.#changeAll(action, filter)
    assert(
      count <= planned && count >= planned - released.ending.size,
      `${count} jobs are changed, ${planned} in the dry run`,
    )
    return planned
  }

  #changeAll(action: Action | 'cancel', filter: Filter, effect?: JobEffect): number {
    const pages = everyPage((after): ChangedJobs => {
      const selection = selectionOf(filter, true, after)
      if (effect || action === 'cancel' || needsHttp(filter))
        return this.#command(({ jobCommands }, reply) =>
          jobCommands.changeAll(OPERATOR, QUEUE, { ...selection, action, effect }, reply),
        )
      const { counts, next } = this.#askQueue(action, { selection })
      return { count: counts[0]!, next }
    })
    return pages.reduce((sum, { count }) => sum + count, 0)
  }

  configure(settings: Settings): void {
    this.#askQueue('set', { settings: groupSettingsOf(settings) })
    this.rest()
  }

  pause(isPaused: boolean, tenant?: string): void {
    if (tenant === undefined) this.#askQueue(isPaused ? 'pause' : 'resume')
    else this.#command(({ groups }, reply) => groups.tenants.set(QUEUE, tenant, { isPaused }, this.bench.nowMs, reply))
  }

  resetUsed(tenant?: string): void {
    const about = { group: QUEUE, tenant: tenant ?? null, countMax: 1 }
    this.#request(PacketType.TENANTRESP, true, () => ({
      type: PacketType.TENANTREQ,
      ...about,
      change: null,
      isReset: true,
    }))
  }

  purge(): void {
    this.#command(({ groups }, reply) => groups.purge(QUEUE, this.bench.nowMs, reply))
    this.#command((commands, reply) => commands.whenJobsReviewed(() => reply(undefined)))
  }

  erase(id: number): void {
    this.rest()
    const { offset } = this.listed(id)
    const topic = topicOf(this.bench.log.find((batch) => nextOffsetOf(batch) > offset)!)
    this.#command(({ erasing }, reply) => erasing.erase([{ offset, topic }], this.bench.nowMs, reply))
    this.rest()
  }

  // Workers

  get hasIdleWorker(): boolean {
    return this.#idle !== undefined
  }

  /** Starts a worker that waits for a job, unless there is one. */
  startWorker(kinds?: string[]): void {
    if (this.#idle !== undefined) return
    this.#idle = this.#nextConnection++
    const join = { settings: {}, member: this.#idle, consumer: 'worker', messages: 1 } as const
    this.bench.join(this.#idle, QUEUE, { ...join, ...(kinds && { kinds }) })
  }

  /** Gives the worker of a job another slot, which makes it the idle worker. There must be no other. */
  addSlot(id: number): void {
    this.#idle = this.#workers.get(id)!.connection
    this.bench.credit(this.#idle, 1)
  }

  /** The jobs that run in the other slots of the idle worker. */
  get jobsOfIdleWorker(): number[] {
    return this.#jobsOf(this.#idle)
  }

  #jobsOf(connection: number | undefined): number[] {
    return [...this.#workers].filter(([, worker]) => worker.connection === connection).map(([id]) => id)
  }

  /** A worker that runs jobs only gives up its free slot. */
  stopIdleWorker(): void {
    const [bench, idle] = [this.bench, this.#idle]
    if (idle === undefined) return
    if (this.jobsOfIdleWorker.length === 0) bench.leave(idle)
    else {
      bench.packet(idle, {
        type: PacketType.CREDIT,
        subscriptionId: 1,
        messages: 0,
        bytes: 0,
        resetId: bench.requestId(),
      })
      this.#until(() => bench.takeSettled(idle)[0])
    }
    this.#idle = undefined
  }

  /** Lets the idle worker begin the job that it has got; undefined: it has none. */
  begin(): { readonly id: number; readonly attempt: number; readonly checkpoint?: string | undefined } | undefined {
    const connection = this.#idle!
    const [job, ...more] = this.bench.takeHanded(connection)
    if (job === undefined) return undefined
    const id = numberOf(job)
    assert.deepEqual([job.topic, { ...job.headers }, more], [jobTopicOf(QUEUE, this.#added.get(id)!), HEADERS, []])
    assert.equal(job.text, valueOfJob(this.#added.get(id)!))
    this.#idle = undefined
    this.#workers.set(id, { connection, job })
    this.#holders.set(id, { member: connection, dispatchId: job.dispatchId })
    this.bench.sendBegin(connection, [job], 'stored')
    assert.equal(this.#until(() => this.bench.takeSettled(connection)[0]).late, null)
    return { id, attempt: job.attempt, checkpoint: job.checkpoint }
  }

  progress(id: number, text: string): void {
    const worker = this.#workers.get(id)!
    const { connection, job } = worker
    this.#workers.set(id, { ...worker, progress: text })
    this.bench.packet(connection, {
      type: PacketType.PROGRESS,
      subscriptionId: 1,
      offset: job.offset,
      value: utf8(text),
    })
  }

  log(id: number, text: string): void {
    const { connection, job } = this.#workers.get(id)!
    this.bench.packet(connection, {
      type: PacketType.PROGRESS,
      subscriptionId: 1,
      offset: job.offset,
      value: utf8(''),
      lines: [text],
    })
    this.rest()
  }

  charge(id: number, total: number): void {
    const worker = this.#workers.get(id)
    if (worker === undefined) {
      const receipts = [this.receipts.get(id)![0]!.receipt]
      const news = { leaseMs: undefined, progress: undefined, cost: total }
      this.#command(({ taking }, reply) => taking.extend(SQS_WORKER, receipts, news, this.bench.nowMs, reply))
    } else {
      worker.total = total
      this.bench.charge(worker.connection, worker.job, total)
    }
    this.rest()
  }

  /** An HTTP or SQS worker asks for one job. A lost answer, and what it prefetches and returns, change nothing. */
  receive(): ReturnType<EngineQueue['begin']> {
    const request = {
      ...SQS_WORKER,
      messagesMax: 1,
      prefetch: this.receipts.size % 3,
      bytesMax: 1e6,
      waitMs: 0,
      leaseMs: undefined,
      key: this.bench.requestId(),
    }
    const take = () =>
      itemsOf(this.#command(({ taking }, reply) => taking.take(QUEUE, request, this.bench.nowMs, reply)))
    const items = take()
    if (items.length > 0) {
      // With a prefetched job, a new leader would answer no pause for a second.
      if (this.crashesAfter !== undefined && items.length === 1) {
        this.crashesAfter = undefined
        this.crash()
      }
      assert.deepEqual(take(), items, 'a repeated take')
    }
    const [item, ...prefetched] = items
    for (const { text } of prefetched) this.prefetched.add(Number(text.split(' ')[1]))
    const returned = prefetched.map(({ receipt }) => ({
      receipt,
      outcome: 'returned' as const,
      delayMs: null,
      reason: null,
      result: null,
    }))
    if (returned.length > 0)
      this.#command(({ taking }, reply) => taking.settle(SQS_WORKER, returned, this.bench.nowMs, reply))
    if (item === undefined) return undefined
    const id = Number(item.text.split(' ')[1])
    this.receipts.set(id, [item, ...(this.receipts.get(id) ?? [])])
    this.#holders.set(id, item.receipt)
    return { id, attempt: item.attempt, checkpoint: item.checkpoint }
  }

  /** Deletes a job with its first receipt, as the door does. */
  deleteLate(id: number): void {
    const { receipt, offset } = this.receipts.get(id)!.at(-1)!
    if (this.#settleReceipt(receipt, { is: 'done', result: null })?.code === 'MESSAGE_REASSIGNED')
      assert(this.#command(({ lateFinishes }, reply) => lateFinishes.finish(QUEUE, offset, true, reply)))
  }

  #settleReceipt(receipt: string, outcome: Outcome): GomqError | undefined {
    const result = resultOf(outcome)
    const item = { receipt, ...reportOf(outcome), handOver: outcome.is === 'handedOver', result, mayBeLate: true }
    return this.#command<ReceiptErrors>(({ taking }, reply) =>
      taking.settle(SQS_WORKER, [item], this.bench.nowMs, reply),
    )[0]
  }

  settle(id: number, outcome: Outcome): void {
    if (!this.#workers.has(id)) return void this.#settleReceipt(this.receipts.get(id)![0]!.receipt, outcome)
    const { connection, job } = this.#workers.get(id)!
    const { dispatchId, offset } = job
    const result = resultOf(outcome)
    this.#workers.delete(id)
    this.bench.packet(connection, {
      ...{ type: PacketType.SETTLE, requestId: this.bench.requestId(), subscriptionId: 1 },
      ...reportOf(outcome),
      messages: [dispatchId, offset, offset + 1],
      results: result && [{ offset, ...result }],
    })
    this.#until(() => this.bench.takeSettled(connection)[0])
    if (this.#jobsOf(connection).length === 0) this.bench.sendLeave(connection)
  }

  suspend(id: number, { children, after, onChildFailure, checkpoint, exclusive }: Waiting): (number | null)[] {
    const terms = {
      ...{ after: after.map(idOf), borrowed: [], onChildFailure: onChildFailure ?? null, exclusive },
      checkpoint: checkpoint === undefined ? null : utf8(checkpoint),
    }
    const added = this.#workers.has(id)
      ? this.#suspendAsMember(id, children, terms)
      : this.#suspendOverHttp(id, children, terms)
    this.#added.set(id, { ...this.#added.get(id)!, after })
    this.#suspended.add(id)
    return added
  }

  #suspendAsMember(id: number, children: readonly NewJob[], terms: SuspensionTerms): (number | null)[] {
    const { connection, job } = this.#workers.get(id)!
    const suspension = { ...terms, subscriptionId: 1, dispatchId: job.dispatchId, offset: job.offset }
    const added = this.#transact(children, QUEUE, connection, [suspension])
    this.#workers.delete(id)
    if (this.#jobsOf(connection).length === 0) this.bench.sendLeave(connection)
    return added
  }

  /** Every other request is sent twice. The answer names no jobs, so the children are read afterwards. */
  #suspendOverHttp(id: number, children: readonly NewJob[], terms: SuspensionTerms): (number | null)[] {
    const { receipt } = this.receipts.get(id)![0]!
    for (let left = id % 2; left >= 0; left--) {
      const { batches, ids, jobs } = this.#contentOf(children, QUEUE, false)
      const added = batches.map((batch, i) => ({ batch, ids: ids[i]!, jobs: jobs[i]! }))
      this.#command(({ taking }, reply) =>
        taking.suspend(SQS_WORKER, receipt, { ...terms, added }, this.bench.nowMs, reply),
      )
    }
    return children.map((_, i) => this.children(id)[i]?.id ?? null)
  }

  /** The process of the job's worker dies. @returns all jobs that it ran */
  killWorker(id: number): number[] {
    const { connection } = this.#workers.get(id)!
    const ids = this.#jobsOf(connection)
    for (const each of ids) this.#workers.delete(each)
    // After a long silence the broker would take the process for busy.
    this.bench.silentMs = 0
    this.bench.lose(connection)
    this.hasKilledWorker = true
    return ids
  }

  hearDeaths(): number[] {
    const { bench } = this
    const member = this.#nextConnection++
    bench.join(member, QUEUE, { settings: {}, member, consumer: 'worker', messages: 0 })
    const ids: number[] = []
    for (let count = -1; count < new Set(ids).size;) {
      count = new Set(ids).size
      bench.packet(member, { type: PacketType.DEATHREQ, subscriptionId: 1, isListening: true })
      this.rest()
      for (const packet of bench.take(member))
        if (packet.type === PacketType.DEATHS) ids.push(...packet.jobs.map((job) => this.#detailsOf(job).id))
    }
    bench.leave(member)
    return ids.sort((a, b) => a - b)
  }

  // Requests

  listed(id: number): ListedJob {
    return this.#askJob('result', { id: idOf(id) }).jobs[0]!
  }

  letterOffsetOf({ offset }: ListedJob): number | undefined {
    return this.bench.state.groups.get(QUEUE)!.dead.get(offset)
  }

  /** With the model's ids and clock. */
  waitOf(id: number): {
    reason: JobWaitReason | 'isolation'
    sinceMs: number
    heldBy: number | undefined
    willFail: boolean | undefined
    tenant: string | undefined
    used: number | undefined
  } {
    const { engine, nowMs } = this.bench
    // A real worker sends a packet each second.
    this.bench.silentMs = 0
    const { reason, since, heldBy, willFail, tenant, isIsolating, used } = engine.listing.waits
      .ofJobs(QUEUE, [idOf(id)], nowMs)
      .get(idOf(id))!
    return {
      reason: isIsolating ? 'isolation' : reason,
      tenant,
      willFail,
      used,
      sinceMs: since - START_MS,
      heldBy: heldBy ? Number.parseInt(heldBy, 16) : undefined,
    }
  }

  status(id: number): Status {
    return statusOf(this.listed(id))
  }

  get(id: number): Details {
    return this.#detailsOf(this.#askQueue('get', { id: idOf(id) }).jobs[0]!)
  }

  find(name: string): Status {
    return statusOf(this.#askJob('result', { name }).jobs[0]!)
  }

  children(id: number): (Status | null)[] {
    return this.#askJob('children', { id: idOf(id) }).jobs.map((job) => (job?.id ? statusOf(job) : null))
  }

  events(): Record<number, string[]> {
    const byJob: Record<number, string[]> = {}
    for (const { id, type, attempt, kind, tenant } of storedEvents(this.bench))
      (byJob[Number.parseInt(id, 16)] ??= []).push([type, attempt, kind, tenant].join())
    return byJob
  }

  usedBy(tenant: string): number | undefined {
    const packet = { type: PacketType.TENANTREQ, group: QUEUE, tenant, countMax: 1, change: null }
    return this.#request(PacketType.TENANTRESP, false, () => packet).tenants[0]?.used
  }

  logs(id: number): string[] {
    return this.#askQueue('logs', { id: idOf(id) }).lines!.map(({ attempt, text }) => `${attempt} ${text}`)
  }

  counts(filter?: Filter): Record<JobState, number> {
    const selection = filter ? selectionOf(filter, false, null) : null
    return Object.fromEntries(this.#askQueue('counts', { selection }).counts.map((count, i) => [JOB_STATES[i], count]))
  }

  list(filter: Filter, isNewestFirst: boolean, skip = 0): Details[] {
    const pages = everyPage((after) => {
      const selection = { ...selectionOf(filter, isNewestFirst, after), skip: after === null ? skip : 0 }
      if (!needsHttp(filter)) return this.#askQueue('list', { selection })
      return this.#command<JobPage>(({ jobQueries }, reply) => jobQueries.list(OPERATOR, QUEUE, selection, reply))
    })
    assert(pages.every(({ jobs }) => jobs.length <= PAGE_JOBS))
    return pages.flatMap(({ jobs }) => jobs.map((job) => this.#detailsOf(job)))
  }

  /** Checks that the list by end is the plain list, sorted. The model's clock is not exact enough for that. */
  verifyOrderOfEnds(isNewestFirst: boolean, skip = 0): void {
    const filter: Filter = { states: ['done', 'dead', 'cancelled'] }
    const sorted = this.list(filter, isNewestFirst).sort((a, b) => (isNewestFirst ? -1 : 1) * (a.atMs! - b.atMs!))
    let afterMs: number | null | undefined
    const pages = everyPage((after) => {
      const selection = {
        ...selectionOf(filter, isNewestFirst, after),
        isByEnd: true,
        afterMs,
        skip: afterMs ? 0 : skip,
      }
      const page = this.#askQueue('list', { selection })
      afterMs = page.nextMs
      return page
    })
    assert.deepEqual(
      pages.flatMap(({ jobs }) => jobs.map((job) => this.#detailsOf(job))),
      sorted.slice(skip),
    )
  }

  /** Also checks that the job still has all that it was added with. */
  #detailsOf({ job, name, message, startedMs }: DescribedJob): Details {
    const status = statusOf(job)
    const added = this.#added.get(status.id)!
    assert(message !== null, `the value of job ${status.id} is gone`)
    const { value, key, checkpoint } = storedRecord(message, 0)
    assert.deepEqual(
      [decodeUtf8(value), key ?? undefined, job.topic, job.children],
      [valueOfJob(added), added.key, jobTopicOf(QUEUE, added), added.after?.length ?? 0],
    )
    return {
      ...status,
      unique: name,
      progress: job.progress && decodeUtf8(job.progress),
      checkpoint: checkpoint ? decodeUtf8(checkpoint) : null,
      hasRun: startedMs !== null,
    }
  }

  // The broker

  /** A crash after which a worker without jobs is absent for so long that the broker holds back what it may have. */
  crashWithWorker(): void {
    const member = this.#nextConnection++
    this.bench.join(member, QUEUE, { settings: {}, member, consumer: 'worker', messages: 0 })
    this.rest()
    this.crash(2 * RETURN_MS)
  }

  /**
   * The broker loses what has not committed. The caller and the workers come back, and idle ones leave.
   * @param absentMs  how long the workers take for that
   */
  crash(absentMs = 0): void {
    const { bench } = this
    this.#idle = undefined
    this.#crashedMs = bench.nowMs + absentMs
    bench.crash()
    bench.closed.clear()
    bench.connect(CALLER, 'caller', { features: NATIVE })
    if (absentMs > 0) this.passTo(bench.nowMs + absentMs - START_MS)
    const busy = Array.from(this.#workers.values(), ({ connection }) => connection)
    for (const member of [...(bench.state.rosters.of(QUEUE)?.members.keys() ?? [])]) {
      if (member < 0 || busy.includes(member)) continue
      bench.join(member, QUEUE, { settings: {}, member, messages: 0 })
      bench.leave(member)
    }
    for (const member of new Set(busy)) {
      const claims = this.#jobsOf(member).map((id) => this.#workers.get(id)!.job)
      bench.join(member, QUEUE, { settings: {}, member, consumer: 'worker', messages: 0, claims })
      bench.sendBegin(member, claims)
    }
    for (const { connection, job, total } of this.#workers.values()) if (total) bench.charge(connection, job, total)
    // A broker has progress only in its memory until the attempt ends.
    for (const [id, { progress }] of this.#workers) if (progress !== undefined) this.progress(id, progress)
    this.passTo(bench.nowMs + RETURN_MS - START_MS)
  }

  /** Whether workers may still start jobs that they have prefetched from the last leader. */
  get isNewLeader(): boolean {
    return this.bench.nowMs < this.#crashedMs + START_PERMIT_MS
  }

  /** Lets the group keep the errors of so few messages, until the next crash. */
  limitErrors(count: number): void {
    this.bench.state.groups.get(QUEUE)!.failed.messagesMax = count
  }

  /** Checks that the tables of the engine agree with each other. */
  verify(): void {
    assert.deepEqual(this.bench.engine.command(this.bench.nowMs, ({ verify }) => verify(this.bench.nowMs)) ?? [], [])
  }

  /** Lets the engine do all that is due. That takes a millisecond for each of its portions. */
  rest(): void {
    const { bench } = this
    const endMs = bench.nowMs + ANSWER_MS_MAX
    do {
      assert(bench.nowMs < endMs, 'the engine does not come to rest')
      this.passTo(bench.nowMs + 1 - START_MS)
    } while ((bench.engine.nextDeadlineMs() ?? endMs) <= bench.nowMs)
  }

  /** @param timeMs  by the model's clock */
  passTo(timeMs: number): void {
    const { bench } = this
    const endMs = START_MS + timeMs
    for (;;) {
      for (let turns = 0; this.#turn(); turns++) assert(turns < 20_000, 'the engine turns for ever')
      if (bench.nowMs >= endMs) return
      const dueMs = bench.engine.nextDeadlineMs() ?? Number.POSITIVE_INFINITY
      bench.nowMs = Math.min(endMs, Math.max(dueMs, bench.nowMs + 1))
      if (dueMs <= endMs) bench.engine.handleTick(bench.nowMs)
    }
  }

  /** Does one thing that the engine waits for. @returns whether there was one */
  #turn(): boolean {
    const { bench } = this
    if (bench.wakes > 0) bench.wake()
    else if (bench.isStateWaiting) bench.wakeState()
    else if (bench.reads.length > 0) bench.answerRead()
    else if (bench.highWatermark < bench.logEnd) bench.commit(bench.log.length)
    else if (bench.isLaterAsked) bench.wakeLater()
    else if (bench.searches.length > 0) {
      const { token, timeMs } = bench.searches.shift()!
      const first = bench.log.find((batch) => appendTimeMsOf(batch) >= timeMs)
      bench.engine.handleOffset(token, { offset: first ? baseOffsetOf(first) : (bench.logEnd as Offset) }, bench.nowMs)
    } else return false
    return true
  }

  #until<Found>(find: () => Found | undefined): Found {
    const endMs = this.bench.nowMs + ANSWER_MS_MAX
    for (;;) {
      const found = find()
      if (found !== undefined) return found
      assert(this.bench.nowMs < endMs, 'the engine does not answer')
      if (!this.#turn()) this.bench.engine.handleTick(++this.bench.nowMs)
    }
  }

  #command<Result>(run: (commands: Commands, reply: (result: Result | GomqError) => void) => void): Result {
    let answer: [Result | GomqError] | undefined
    this.bench.engine.command(this.bench.nowMs, (commands) => run(commands, (result) => (answer = [result])))
    const [result] = this.#until(() => answer)
    if (result instanceof GomqError) throw result
    return result
  }

  #askJob(action: JobreqPacket['action'], fields: Partial<JobreqPacket>) {
    const usual = { type: PacketType.JOBREQ, group: QUEUE, id: null, name: null, waitMs: 0, seen: null, from: 0 }
    return this.#request(PacketType.JOBRESP, action === 'cancel', () => ({ ...usual, action, ...fields }))
  }

  #askQueue(action: QueuereqPacket['action'], fields: Partial<QueuereqPacket> = {}, from = CALLER) {
    const usual = { type: PacketType.QUEUEREQ, group: QUEUE, id: null, selection: null, settings: null }
    const isChange = !['counts', 'list', 'get', 'logs'].includes(action)
    return this.#request(PacketType.QUEUERESP, isChange, () => ({ ...usual, action, ...fields }), from)
  }

  #request<Type extends Packet['type']>(
    type: Type,
    isChange: boolean,
    make: () => object,
    from = CALLER,
  ): Packet & { type: Type } {
    const { bench } = this
    const [requestId, sentMs] = [bench.requestId(), bench.nowMs]
    const send = () => {
      const call = isChange ? { caller: 1, number: requestId, floor: requestId, heldMs: bench.nowMs - sentMs } : null
      bench.packet(from, { ...make(), requestId, call } as Packet)
    }
    send()
    if (isChange && this.crashesAfter !== undefined) {
      for (let left = this.crashesAfter; left > 0; left--) this.#turn()
      this.crashesAfter = undefined
      this.crash()
      if (this.#jobsOf(from).length === 0) from = CALLER
      send()
    }
    const answer = this.#until(() =>
      bench.take(from).find((each) => 'requestId' in each && each.requestId === requestId),
    )
    if (answer.type === PacketType.ERROR) throw new GomqError(answer.code, answer.message)
    assert.equal(answer.type, type)
    return answer as Packet & { type: Type }
  }
}

const HEADERS = { from: 'the model' }
const valueOfJob = ({ id, value }: NewJob & Pick<Update, 'value'>) =>
  `job ${id}${value === undefined ? '' : ` ${value}`}`
const utf8 = (text: string) => new TextEncoder().encode(text)

function resultOf(outcome: Outcome): PackedResult | null {
  if (outcome.is !== 'done') return null
  if (outcome.unstored) return { value: null, ...outcome.unstored }
  return outcome.result === null ? null : { value: utf8(outcome.result), code: null, error: null }
}

/** The fields of SETTLE with which the client reports an outcome. */
function reportOf(outcome: Outcome) {
  if (outcome.is === 'handedOver') return { outcome: 'returned', delayMs: null, reason: HANDED_OVER } as const
  const { is, delayMs, error, pauses } = { delayMs: null, error: null, pauses: null, ...outcome }
  return { outcome: is, delayMs, reason: error, pauses }
}

function groupSettingsOf({ tenants, ...settings }: Settings) {
  const by = { topicLevel: tenantLevelOf(QUEUE) }
  return { ...settings, tenants: tenants && { ...tenants, by }, ackTimeoutMs: GROUP_ACK_TIMEOUT_MS_MAX }
}

/** As in the client, jobs in a row that are alike share a batch. */
function inBatches(jobs: readonly NewJob[], hasColumns: boolean): NewJob[][] {
  const shapeOf = ({ id, key, unique, dedupeId, ...job }: NewJob) =>
    hasColumns
      ? JSON.stringify([
          job.priority,
          job.ttlMs,
          job.dedupeMs,
          job.replace,
          job.maxWaitMs,
          job.uniqueWhile,
          !job.delayMs,
          !key,
          (job.after || job.isExclusive) && id,
        ])
      : JSON.stringify([job, !key, !unique, !dedupeId, (job.after || job.replace || job.isExclusive) && id])
  const batches: NewJob[][] = []
  for (const [i, job] of jobs.entries())
    if (i > 0 && shapeOf(jobs[i - 1]!) === shapeOf(job)) batches.at(-1)!.push(job)
    else batches.push([job])
  return batches
}

function needsHttp({ ids, error }: Filter): boolean {
  return (ids ?? error) !== undefined
}

function selectionOf(
  { states, kind, tenant, ids, error, sinceMs, untilMs }: Filter,
  isNewestFirst: boolean,
  after: number | null,
): JobFilter {
  return {
    ...{ states: [...states], kind: kind ?? null, tenant: tenant ?? null, isNewestFirst, after, limit: PAGE_JOBS },
    ...{ sinceMs: sinceMs && START_MS + sinceMs, untilMs: untilMs && START_MS + untilMs },
    ...{ ids: ids?.map(idOf), hasError: error === undefined ? undefined : (text) => text.includes(error) },
  }
}

function everyPage<Page extends { readonly next: number | null }>(read: (after: number | null) => Page): Page[] {
  const pages = [read(null)]
  while (pages.at(-1)!.next !== null) assert(pages.push(read(pages.at(-1)!.next)) < 1000, 'the pages do not end')
  return pages
}

function statusOf({ id, state, attempt, atMs, result, error, code }: ListedJob): Status {
  const text = result && decodeUtf8(result)
  const status = { id: Number.parseInt(id, 16), state, attempt, atMs: atMs && atMs - START_MS, result: text, error }
  return state === 'done' && code !== null ? { ...status, code } : status
}
