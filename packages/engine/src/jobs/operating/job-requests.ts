import {
  errorPacketOf,
  GomqError,
  JOB_PROGRESS_BYTES_MAX,
  JOB_STATES,
  type JobreqPacket,
  jobTraitsOf,
  LISTED_JOBS_MAX,
  type ListedJob,
  type OutputPage,
  PacketType,
  type ProgressPacket,
  type RunningMessages,
} from '@gomq/protocol'
import { checkChangesJob, checkSeesJob, maySeeChild, maySeeJob, refusalToSeeJob } from '../../access/job-access.js'
import { Principal } from '../../access/principal.js'
import { type Reply, recordsOf } from '../../calls/reply.js'
import type { Connection } from '../../connections/connection.js'
import { runFenced } from '../../connections/fenced-request.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { READ_BYTES_MAX } from '../../limits.js'
import { isOpen, type Job, needsChildren } from '../../state/jobs/job.js'
import { allows, ownStateOf } from '../../state/jobs/job-transition.js'
import { endingDescendants, flowEnding } from '../flows/flow-ending.js'
import type { JobCancelling } from '../job-cancelling.js'
import type { JobSweeper } from '../maintenance/job-sweeper.js'
import type { OpenReads } from '../output/open-reads.js'
import type { OutputReads } from '../output/output-reads.js'
import { findJob, type JobAddress } from './job-address.js'
import type { JobEffect } from './job-effect.js'
import { HIDDEN_CHILD, type JobReports, MISSING_CHILD } from './job-reports.js'
import type { JobWaiters } from './job-waiters.js'

/** What a caller wants to know of a job, as in JOBREQ. */
export interface JobRequest extends JobAddress, Pick<JobreqPacket, 'waitMs' | 'seen' | 'from'> {
  readonly action: 'status' | 'result' | 'children'
}

type Answer = (ListedJob | null)[] | GomqError

/** The parts with which {@link JobRequests} works. */
export interface JobRequestParts {
  readonly groups: GroupPort
  readonly reports: JobReports
  readonly waiters: JobWaiters
  readonly cancelling: JobCancelling
  readonly sweep: Pick<JobSweeper, 'whenSwept'>
  /** @internal */
  readonly openReads: OpenReads
  /** @internal */
  readonly outputReads: OutputReads
}

/**
 * Answers requests about jobs and cancels them, for packets and for HTTP. It checks the permissions of each caller.
 */
export class JobRequests {
  readonly #context: EngineContext
  readonly #parts: JobRequestParts

  constructor(context: EngineContext, parts: JobRequestParts) {
    this.#context = context
    this.#parts = parts
  }

  /** Handles JOBREQ. @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED, LIMIT_EXCEEDED */
  handle(connection: Connection, packet: JobreqPacket, nowMs: number): void {
    const { authorizer, calls, send } = this.#context
    const { requestId, action } = packet
    const principal = new Principal(authorizer, connection.identity)
    const answerOf = (result: Answer | boolean, output?: OutputPage) => {
      if (result instanceof GomqError) return errorPacketOf(requestId, result)
      const jobs = Array.isArray(result) ? result : []
      const childCounts =
        action === 'status' && jobs[0]?.children ? this.#countChildren(principal, jobs[0].id) : undefined
      return { type: PacketType.JOBRESP, requestId, jobs, isCancelled: result === true, output, childCounts }
    }
    if (action === 'cancel')
      calls.once<boolean | GomqError>(connection, packet, answerOf, (reply) =>
        runFenced(connection, packet.fence, () =>
          this.cancel(principal, packet, reply, packet.withChildren ? { refuse: reply } : undefined),
        ),
      )
    else if (action === 'output')
      this.#parts.openReads.read(connection, principal, packet, (found) => {
        if (found instanceof GomqError) send(connection.id, answerOf(found))
        else send(connection.id, 'chunks' in found ? answerOf([], found) : answerOf([found]))
      })
    else if (action === 'steps') {
      this.#parts.outputReads.checkLevelOfSteps()
      this.#parts.outputReads.readSteps(principal, packet, (page) =>
        send(connection.id, page instanceof GomqError ? answerOf(page) : answerOf([], page)),
      )
    } else this.ask(principal, { ...packet, action }, nowMs, (jobs) => send(connection.id, answerOf(jobs)))
  }

  /** Handles PROGRESS. It is ignored unless the member works on the job. @throws GomqError PROTOCOL_ERROR */
  handleProgress(connection: Connection, { subscriptionId, offset, value, lines }: ProgressPacket): void {
    if (value.byteLength > JOB_PROGRESS_BYTES_MAX)
      throw new GomqError('PROTOCOL_ERROR', `the progress of a job has at most ${JOB_PROGRESS_BYTES_MAX} bytes`)
    const { member, group } = this.#parts.groups.membershipOf(connection, subscriptionId) ?? {}
    if (group === undefined || !member!.has(offset)) return
    if (lines == null) return this.setProgress(group, offset, value)
    this.addLines(group, offset, lines)
  }

  /** Adds to the log of a message that is in work, if it is a job of the group, and disk and memory have capacity. */
  addLines(group: string, offset: number, lines: readonly string[]): void {
    const { jobs, state, reserve } = this.#context
    const job = jobs.ofMessage(group, offset)
    if (job === undefined || !allows(ownStateOf(job), 'log') || state.erasures.has(offset) || lines.length === 0) return
    if (reserve.diskFullError !== undefined || !jobs.watcher.admitHistory(job, lines.length)) return
    jobs.step(job, { type: 'log', attempt: this.#parts.groups.of(group).attemptOf(offset), lines })
    if (jobs.isFullWith()) this.#parts.groups.flush()
  }

  /** Keeps the progress of a message that is in work, if it is a job of the group. */
  setProgress(group: string, offset: number, value: Uint8Array): void {
    const { waiters } = this.#parts
    const job = this.#context.jobs.at(offset)
    if (job?.stage !== 'queued' || job.attributes.group !== group) return
    const attempt = this.#parts.groups.of(group).attemptOf(offset)
    this.#context.jobs.runs.setProgress(job.rowId, attempt, value)
    this.#context.jobs.events.handleProgress(job, attempt, value)
    waiters.handleChanged(job.rowId)
    waiters.answerDue()
  }

  /** Undefined: no job with this id runs that the user may see. */
  running(principal: Principal, id: string): (RunningMessages & { readonly priority: number }) | undefined {
    const job = this.#context.jobs.withId(id)
    if (job?.state !== 'inWork' || !maySeeJob(principal, job.attributes)) return undefined
    return {
      group: job.attributes.group,
      offsets: [job.offset],
      priority: jobTraitsOf(job.attributes.topic).priority ?? 0,
    }
  }

  /** The id of the job whose message is, or was, at this offset. It checks no permissions. */
  idAt(offset: number): string | undefined {
    const { jobs } = this.#context.state
    return jobs.idOf(jobs.rowIdAt(offset))
  }

  /**
   * @param then  called once, perhaps at once: with the `jobs` of JOBRESP, or an error. If this broker stops leading,
   *   a caller that waits gets NOT_LEADER
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED, LIMIT_EXCEEDED
   */
  ask(principal: Principal, request: JobRequest, nowMs: number, then: (jobs: Answer) => void): void {
    const { action, waitMs, seen, from } = request
    const found = findJob(this.#context.jobs, principal, request)
    const { rowId, attributes, wait } = found
    checkSeesJob(principal, attributes)
    const answer = (job: ListedJob | GomqError) => then(job instanceof GomqError ? job : [job])
    const refusal = () => refusalToSeeJob(principal, attributes)
    const go = (atMs: number) =>
      action === 'children'
        ? this.#listChildren(principal, found, wait?.after.slice(from, from + LISTED_JOBS_MAX) ?? [], then)
        : this.#parts.waiters.add(
            { rowId, principal, user: principal.user ?? null, wantsResult: action === 'result', seen, answer, refusal },
            waitMs,
            atMs,
          )
    if (this.#context.state.jobs.get(rowId) !== undefined) return go(nowMs)
    // Another caller is adding the job right now.
    this.#context.queue.whenCommitted(() => {
      try {
        go(this.#context.delivery.nowMs)
      } catch (error) {
        if (!(error instanceof GomqError)) throw error
        then(error)
      }
    })
  }

  /**
   * Cancels a job, unless it has ended.
   * @param reply  called when the job's end has committed, with whether this call has caused it
   * @param flow   if given, the job's descendants are cancelled too, and count for the reply
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED
   */
  cancel(
    principal: Principal,
    address: JobAddress,
    reply: Reply<boolean>,
    flow?: { refuse(error: GomqError): void },
    effect?: JobEffect,
  ): void {
    const { jobs, queue } = this.#context
    const { groups, cancelling, sweep } = this.#parts
    const { rowId, attributes } = findJob(jobs, principal, address)
    checkChangesJob(principal, attributes, 'cancel')
    groups.of(attributes.group).whenReady(() => {
      const job = jobs.get(rowId)
      if (flow || !isOpen(job)) groups.flush()
      const descendants = flow && job ? endingDescendants(jobs, principal, 'cancel', job) : []
      if (descendants instanceof GomqError) return flow!.refuse(descendants)
      const cancelled = isOpen(job) ? [job!, ...descendants] : descendants
      for (const each of cancelled) effect?.count(each, 'cancelled')
      for (const each of cancelled) effect?.end(jobs, each)
      if (effect?.isDry || cancelled.length === 0) return queue.whenCommitted(() => reply(cancelled.length > 0))
      const records = flowEnding(jobs, descendants, false, reply.by)
      if (isOpen(job)) cancelling.cancel(job!, 'asked', reply.by)
      const answer = () => reply(true)
      cancelling.flush([...records, ...recordsOf(reply, true)], flow ? undefined : answer)
      if (flow) sweep.whenSwept(answer)
    })
  }

  /** One number for each state. A child that is named twice is one. */
  #countChildren(principal: Principal, id: string): number[] {
    const { jobs, state } = this.#context
    const counts = JOB_STATES.map(() => 0)
    for (const rowId of new Set(state.jobs.get(state.jobs.rowIdOf(id) ?? -1)?.wait?.after)) {
      const child = jobs.committed(rowId)
      if (child !== undefined && maySeeJob(principal, child.attributes)) counts[JOB_STATES.indexOf(child.state)]!++
    }
    return counts
  }

  /** Answers with the first of these jobs, and as many more as were read and fit into one packet. */
  #listChildren(principal: Principal, parent: Job, rowIds: readonly number[], then: (jobs: Answer) => void): void {
    const { reports } = this.#parts
    const missing = needsChildren(parent) ? MISSING_CHILD : null
    const { jobs, state } = this.#context
    const group = state.groups.get(parent.attributes.group)
    const children = rowIds.map((rowId) => {
      const job = jobs.committed(rowId)
      if (job === undefined) return undefined
      return maySeeChild(principal, job.attributes, parent, group) ? reports.report(principal, job, true) : HIDDEN_CHILD
    })
    const known = children.flatMap((child) => child ?? [])
    reports.complete(known, (read) => {
      const page: (ListedJob | null)[] = []
      let [bytes, at] = [0, 0]
      for (const child of children) {
        const job = child === undefined ? missing : read[at++]
        if (job instanceof GomqError && page.length === 0) return then(job)
        if (job === undefined && page.length === 0)
          return this.#listChildren(principal, parent, rowIds.slice(0, 1), then)
        if (job === undefined || job instanceof GomqError || bytes >= READ_BYTES_MAX) break
        bytes += (job?.result?.byteLength ?? 0) + (job?.topic.length ?? 0)
        page.push(job)
      }
      then(page)
    })
  }
}
