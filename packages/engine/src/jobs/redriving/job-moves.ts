import {
  COPY_HEADERS,
  changedLabels,
  type DescribedJob,
  GomqError,
  groupOfQueue,
  type Headers,
  jobTopicOf,
  jobTraitsOf,
  laneOf,
  neededChildrenOf,
  redrivePolicyOf,
  stepsIn,
} from '@gomq/protocol'
import { noSuchGroup } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import { JOBS_CHANGED_AT_ONCE } from '../../limits.js'
import { headerOf, storedRecord } from '../../records/stored-record.js'
import type { ControlRecord } from '../../state/control-record.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { FlowRetries } from '../flows/flow-retries.js'
import type { JobReports } from '../operating/job-reports.js'
import type { Copy } from './job-copies.js'
import type { RedriveParts } from './late-finishes.js'

/** Which jobs leave a dead-letter queue, and where they go. */
export interface MoveRequest {
  readonly principal: Principal
  readonly group: string
  readonly countMax: number
  /** From a job's headers: its destination, its headers there, and the job that it is a copy of. @throws GomqError */
  route(headers: Headers): { readonly queue: string; readonly headers: Headers; readonly originalId: string }
  /** Labels of the source that are stored together with a move of so many jobs. */
  labelsAfter(count: number): Readonly<Record<string, string>>
}

interface Move extends Copy {
  readonly job: JobRow
  /** The job of the destination that this one is a copy of. */
  readonly original: JobRow | undefined
  /** Whether the original runs in place of a new job. So its callers and parents get the result. */
  readonly usesOriginal: boolean
  /** The dead descendants that must run again with the original, children first. */
  readonly descendants: readonly JobRow[]
}

type Answer = (count: number | GomqError) => void

/** Moves waiting jobs out of a dead-letter queue. Each leaves in the atomic unit in which it arrives. */
export class JobMoves {
  readonly #context: EngineContext
  readonly #parts: RedriveParts
  readonly #reports: JobReports
  readonly #retries: FlowRetries

  constructor(context: EngineContext, parts: RedriveParts, reports: JobReports, retries: FlowRetries) {
    this.#retries = retries
    this.#context = context
    this.#parts = parts
    this.#reports = reports
  }

  /**
   * Moves some of the oldest jobs that no worker has.
   * @param then  gets their number after the commit; 0: none is left
   * @throws GomqError NOT_AUTHORIZED
   */
  move(request: MoveRequest, then: Answer): void {
    request.principal.manages(request.group)
    this.#choose(request, then)
  }

  /** @param retried  the row ids of the descendants that this request has retried already */
  #choose(request: MoveRequest, then: Answer, retried: ReadonlySet<number> = new Set()): void {
    const { jobs, state } = this.#context
    const { principal, group, countMax } = request
    const stepsOf = ({ rowId }: JobRow) => state.jobs.outputs.of(rowId)?.steps
    const versionOf = (job: JobRow) => `${state.jobs.updates.sources.get(job.offset)} ${stepsOf(job)?.last}`
    this.#parts.waits.whenSure(group, true, () => {
      const rowIds = (['queued', 'retrying'] as const).flatMap((each) =>
        jobs.states.oldest(group, each, JOBS_CHANGED_AT_ONCE),
      )
      const free = rowIds
        .sort((a, b) => a - b)
        .flatMap((rowId) => this.#ifFree(rowId) ?? [])
        .slice(0, countMax)
      if (free.length === 0) return then(0)
      // A job with steps moves alone, because these may fill the atomic unit.
      const withSteps = free.findIndex((job) => stepsOf(job)?.count)
      const chosen = withSteps < 0 ? free : free.slice(0, Math.max(1, withSteps))
      const versions = chosen.map(versionOf)
      this.#read(principal, chosen, (described, steps) => {
        if (described instanceof GomqError) return then(described)
        const possible: Move[] = []
        try {
          for (const [i, each] of described.entries()) {
            const job = this.#ifFree(chosen[i]!.rowId)
            if (job && versionOf(job) === versions[i])
              possible.push(this.#moveOf(request, job, each, i === 0 ? steps : []))
          }
        } catch (error) {
          if (!(error instanceof GomqError)) throw error
          if (possible.length === 0) return then(error)
        }
        const revived = possible.flatMap(({ original, usesOriginal }) =>
          usesOriginal && original!.state === 'dead' ? original! : [],
        )
        // Each flow may be retried alone, but two may need one lock.
        const { retried: dead, refused } = this.#retries.plan(principal, revived)
        const unready = this.#retries.queuesWithLocks(dead).find((name) => !this.#parts.groups.of(name).prepare())
        if (unready !== undefined)
          return this.#parts.waits.whenSure(unready, true, () => this.#choose(request, then, retried))
        const kept = new Set(refused.map(({ job }) => job.rowId))
        const moves = possible.filter(({ original }) => !kept.has(original?.rowId ?? -1))
        if (moves.length === 0 && refused.length > 0) return then(refused[0]!.error())
        const descendants = new Map(moves.flatMap((move) => move.descendants).map((job) => [job.rowId, job]))
        const moved = new Set(moves.flatMap(({ original, usesOriginal }) => (usesOriginal ? original!.rowId : [])))
        if (descendants.keys().some((rowId) => !moved.has(rowId) && !retried.has(rowId)))
          return this.#retries.run([...descendants.values()], () => {
            this.#parts.groups.flush()
            this.#choose(request, then, retried.union(descendants))
          })
        const names = [group, ...moves.map(({ topic }) => laneOf(topic))]
        const busy = moves.length === 0 ? group : names.find((name) => !this.#parts.groups.of(name).prepare())
        if (busy === undefined) this.#apply(request, moves, then)
        else this.#parts.groups.of(busy).whenReady(() => this.#choose(request, then, retried))
      })
    })
  }

  /** @param then  gets the jobs, and the steps of the first */
  #read(
    principal: Principal,
    chosen: readonly JobRow[],
    then: (described: readonly DescribedJob[] | GomqError, steps: Uint8Array[] | GomqError) => void,
  ): void {
    const { rowId } = chosen[0]!
    this.#reports.describe(principal, chosen, (described) =>
      this.#parts.copies.readSteps(rowId, (steps) => then(described, steps)),
    )
  }

  #ifFree(rowId: number): JobRow | undefined {
    const { jobs } = this.#context
    const job = jobs.isPending(rowId) ? undefined : jobs.get(rowId)
    if (job?.stage !== 'queued') return undefined
    return this.#parts.groups.of(job.attributes.group).holderOf(job.offset).mayBeInWork ? undefined : job
  }

  #moveOf(
    { principal, route }: MoveRequest,
    job: JobRow,
    { message }: DescribedJob,
    steps: Uint8Array[] | GomqError,
  ): Move {
    const { jobs, state, delivery } = this.#context
    if (message === null)
      throw new GomqError(
        'NO_SUCH_JOB',
        `the payload of the job ${jobs.idOf(job.rowId)} cannot be read; remove the job`,
      )
    const record = storedRecord(message, 0)
    const { queue, headers, originalId } = route(record.headers ?? {})
    const group = groupOfQueue(queue)
    const topic = jobTopicOf(group, jobTraitsOf(headerOf(record, COPY_HEADERS.topic) ?? job.attributes.topic))
    principal.publishes(topic)
    if (this.#parts.groups.of(group).topics === undefined) throw noSuchGroup(group)
    // Any producer can write the header that names the original, and not each may retry that job.
    const policy = redrivePolicyOf(group, state.groups.get(group)?.settings.labels)
    const isSource = policy !== undefined && groupOfQueue(policy.target) === job.attributes.group
    const found = isSource || principal.mayManage([group]) ? jobs.withId(originalId) : undefined
    const isThere = found?.attributes.group === group && !state.jobs.isOfDeletedQueue(found) && !state.isErased(found)
    const original = isThere && found.state !== 'cancelled' ? found : undefined
    const mayHaveExpired = original?.state === 'dead' && state.jobs.ttlMsOf(original) > 0
    const usesOriginal = original !== undefined && !mayHaveExpired && !state.jobs.updates.sources.has(job.offset)
    const descendants = usesOriginal && original.state === 'dead' ? this.#descendantsOf(principal, original) : []
    const copy = { topic, record: { ...record, headers }, timestampMs: delivery.nowMs }
    return { job, original, usesOriginal, descendants, ...copy, steps: usesOriginal ? [] : this.#checked(job, steps) }
  }

  /** @throws GomqError  a new job could not go on behind these steps */
  #checked({ rowId }: JobRow, steps: Uint8Array[] | GomqError): Uint8Array[] {
    if (steps instanceof GomqError) throw steps
    if (
      stepsIn(steps)
        .values()
        .every((step) => neededChildrenOf(step).length === 0)
    )
      return steps
    throw new GomqError(
      'WRONG_JOB_STATE',
      `the job ${this.#context.jobs.idOf(rowId)} cannot be moved, because a new job would lack the children of its calls; retry the original if that is kept, or else remove this job`,
    )
  }

  /** @throws GomqError  the flow of the job cannot be retried */
  #descendantsOf(principal: Principal, dead: JobRow): JobRow[] {
    const { retried, refused } = this.#retries.plan(principal, [dead])
    if (refused.length > 0) throw refused[0]!.error()
    return retried.slice(0, -1)
  }

  /** The source must be ready, so that no change of its settings is pending. */
  #labelled({ group: name, labelsAfter }: MoveRequest, count: number): ControlRecord | GomqError {
    const group = this.#context.state.groups.get(name)
    if (group === undefined) return noSuchGroup(name)
    const { settings, isPaused } = group
    try {
      const labels = changedLabels(settings.labels, labelsAfter(count))
      return { kind: 'group', name, settings: { ...settings, ...(labels && { labels }) }, isPaused }
    } catch (error) {
      return GomqError.from(error)
    }
  }

  /** A job ends for each new one, so a full table of jobs refuses no move. */
  #apply(request: MoveRequest, moves: readonly Move[], then: Answer): void {
    const { jobs, queue, reserve } = this.#context
    const { groups, copies, cancelling } = this.#parts
    const fresh = moves.filter(({ usesOriginal }) => !usesOriginal)
    groups.flush()
    if (reserve.diskFullError !== undefined) return then(reserve.diskFullError)
    const labelled = this.#labelled(request, moves.length)
    if (labelled instanceof GomqError) return then(labelled)
    for (const { job } of moves) cancelling.cancel(job, 'asked', 'a message move task')
    for (const { original, usesOriginal } of moves) {
      // An original that was retried already must not run twice.
      if (original === undefined || jobs.get(original.rowId)?.state !== 'dead') continue
      if (usesOriginal) groups.of(original.attributes.group).revive([original.offset])
      else copies.discard(original.rowId)
    }
    const { batches, records, handleCommitted } = copies.add(fresh, queue.logEndOffset)
    cancelling.flush([...records, labelled], handleCommitted, batches)
    queue.whenCommitted(() => then(moves.length))
  }
}
