import {
  errorPacketOf,
  GomqError,
  isOfQueue,
  type JobUpdate,
  jobTopicOf,
  LISTED_WORKERS_MAX,
  type ListedWrite,
  PacketType,
  type QueuereqPacket,
  type QueuerespPacket,
  queueTopics,
  tooSmallRateText,
  validateGroupName,
  validatePinNames,
} from '@gomq/protocol'
import { checkManagesGroup, type GuardedGroup, maySeeConsumers } from '../../access/group-access.js'
import { Principal } from '../../access/principal.js'
import { mappedReply, recordsOf } from '../../calls/reply.js'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { unappliedIn } from '../../state/groups/setting-authors.js'
import { workerNameOf } from '../../state/sessions/session-key.js'
import type { JobHolds } from '../clients-0-13/job-holds.js'
import type { JobSweeper } from '../maintenance/job-sweeper.js'
import type { OutputWrites } from '../output/output-writes.js'
import type { ComingStarts } from '../waiting/coming-starts.js'
import type { ChangeReply, JobCommands } from './job-commands.js'
import type { JobQueries } from './job-queries.js'
import { orFail } from './job-refusals.js'
import type { JobUpdater } from './job-updater.js'

type Outcome = Partial<Omit<QueuerespPacket, 'type' | 'requestId' | 'unapplied'>> & { readonly count?: number }

/** `isListed`: the request stands for an entry of WRITES. */
type WriteRequest = QueuereqPacket & { readonly isListed?: true }

/** The parts with which {@link QueueRequests} works. */
export interface QueueRequestParts {
  readonly queries: JobQueries
  readonly starts: ComingStarts
  readonly commands: JobCommands
  readonly updater: JobUpdater
  readonly holds: JobHolds
  readonly outputWrites: OutputWrites
  readonly groups: GroupPort
  readonly sweep: Pick<JobSweeper, 'whenSwept'>
}

/** Handles QUEUEREQ. */
export class QueueRequests {
  readonly #context: EngineContext
  readonly #parts: QueueRequestParts

  constructor(context: EngineContext, parts: QueueRequestParts) {
    this.#context = context
    this.#parts = parts
  }

  /** @throws GomqError  the errors of {@link JobQueries} and {@link JobCommands} */
  handle(connection: Connection, packet: QueuereqPacket, nowMs: number): void {
    if (packet.action === 'write') return this.#write(connection, packet)
    const { authorizer, calls, send } = this.#context
    const { queries, commands, updater, holds } = this.#parts
    const { requestId, action, group, id } = packet
    const holder = packet.holder && { ...packet.holder, worker: workerNameOf(connection.clientId) }
    for (const name of group === '' ? (packet.selection?.queues ?? []) : [group]) validateGroupName(name)
    const principal = new Principal(authorizer, connection.identity)
    const answerOf = (outcome: Outcome | GomqError) => {
      if (outcome instanceof GomqError) return errorPacketOf(requestId, outcome)
      const { count, counts = count === undefined ? [] : [count], jobs = [], next = null, ...rest } = outcome
      // The answer is made before the commit, when the old pins are still in force.
      const unapplied = packet.pin || packet.unpin ? undefined : unappliedIn(this.#context.state.groups, [packet])
      return { type: PacketType.QUEUERESP, requestId, counts, jobs, next, unapplied, ...rest }
    }
    const answer = (outcome: Outcome | GomqError) => send(connection.id, answerOf(outcome))
    const once = (run: (reply: ChangeReply) => void) =>
      calls.once<Outcome | GomqError>(connection, packet, answerOf, run)
    const address = { group, id: id ?? '', name: null }
    switch (action) {
      case 'counts':
        return this.#count(principal, packet, answer)
      case 'total':
        return queries.total(
          principal,
          group,
          (counts) => answer(counts instanceof GomqError ? counts : { counts }),
          selectionOf(packet),
        )
      case 'queues':
        return answer({
          queues: queries.queuesWith((topic) => principal.mayPublish(topic) || principal.mayManage([topic])),
        })
      case 'logs':
        return queries.logs(principal, address, (lines) => answer(lines instanceof GomqError ? lines : { lines }))
      case 'workers':
        return this.#listWorkers(principal, group, answer)
      case 'hold':
      case 'unhold':
        holds.handle(connection, principal, packet)
        // An answer would only wake the worker once more for each outcome.
        return packet.otherJobs == null ? answer({}) : undefined
      case 'update':
        if (holder) return once((reply) => updater.save(principal, address, updateOf(packet), holder, reply))
        return once((reply) => updater.update(principal, address, updateOf(packet), reply))
      case 'complete':
        // The bytes are a view of a frame.
        return once((reply) =>
          updater.complete(principal, address, packet.result ? new Uint8Array(packet.result) : null, reply),
        )
      case 'list':
        return queries.list(principal, group, { ...selectionOf(packet), before: packet.before }, answer)
      case 'get':
        return queries.get(principal, address, (job) => answer(job instanceof GomqError ? job : { jobs: [job] }))
      case 'cancel':
        if (id !== null) throw new GomqError('INVALID_ARGUMENT', 'cancel takes a selection; cancel one job with JOBREQ')
        return once((reply) => commands.changeAll(principal, group, { ...selectionOf(packet), action }, reply))
      case 'retry':
      case 'runNow':
      case 'remove':
        if (id !== null && action === 'retry') return once((reply) => commands.retry(principal, address, reply, packet))
        if (id !== null && action === 'runNow') return once((reply) => commands.runNow(principal, address, reply))
        if (id !== null)
          return once((reply) => commands.remove(principal, address, reply, packet.withChildren === true))
        return once((reply) => commands.changeAll(principal, group, { ...selectionOf(packet), action }, reply))
      default:
        return once((reply) => this.#change(principal, packet, nowMs, reply))
    }
  }

  /** Comes for each chunk, so it skips what only the other actions need. */
  #write(connection: Connection, { requestId, group, id, holder, output, isListed }: WriteRequest): void {
    const { authorizer, send } = this.#context
    if (id === null || holder == null || output == null)
      throw new GomqError('INVALID_ARGUMENT', 'a write needs an id, a holder and output')
    const principal = new Principal(authorizer, connection.identity)
    this.#parts.outputWrites.write(principal, { group, id, name: null }, holder, output, (error) => {
      if (error) send(connection.id, errorPacketOf(requestId, error))
      else if (isListed) send(connection.id, { type: PacketType.WRITTEN, requestIds: [requestId] })
      else send(connection.id, { type: PacketType.QUEUERESP, requestId, counts: [], jobs: [], next: null })
    })
  }

  #count(
    principal: Principal,
    { group, selection, soonMs }: QueuereqPacket,
    answer: (outcome: Outcome | GomqError) => void,
  ): void {
    const { queries, starts } = this.#parts
    if (soonMs != null) principal.reads(jobTopicOf(group, {}))
    const then = (counts: number[] | GomqError) => {
      if (counts instanceof GomqError) return answer(counts)
      const outcome = { counts, ...queries.pauseOf(group) }
      if (soonMs == null) answer(outcome)
      else starts.find(group, soonMs, (startsSoon) => answer({ ...outcome, startsSoon }))
    }
    queries.counts(principal, group, then, selection ?? undefined)
  }

  #listWorkers(principal: Principal, name: string, answer: (outcome: Outcome) => void): void {
    const [queue, group] = [guardedQueue('workers', name), this.#parts.groups.of(name)]
    if (!maySeeConsumers(principal, queue)) checkManagesGroup(principal, queue)
    group.whenReady(() => answer({ workers: group.workers().slice(0, LISTED_WORKERS_MAX) }))
  }

  #change(principal: Principal, packet: QueuereqPacket, nowMs: number, reply: ChangeReply): void {
    const { action, group, settings, pin, unpin } = packet
    const { groups, sweep } = this.#parts
    const queue = guardedQueue(action, group)
    const done = { count: 1, next: null }
    if (action === 'create') principal.publishes(jobTopicOf(group, {}))
    else checkManagesGroup(principal, queue)
    const answer = mappedReply(reply, () => done)
    if (action === 'set') {
      const change = { ...settings, ...(pin && { pin }), ...(unpin && { unpin: validatePinNames(unpin) }) }
      const small = tooSmallRateText(change, this.#context.state.groups.get(group)?.settings)
      if (small !== undefined) throw new GomqError('INVALID_ARGUMENT', small)
      return groups.of(group).set(change, principal, answer)
    }
    // Until the jobs of a deleted queue are cancelled, they still have their ids and names.
    const afterSweep = Object.assign(() => sweep.whenSwept(() => answer(undefined)), answer)
    if (action === 'delete')
      return groups.of(group).whenReady(() => {
        if (groups.of(group).topics !== undefined) return orFail(reply, () => groups.of(group).delete(afterSweep))
        // The answer is stored, or a resent call would delete a queue that was made meanwhile.
        const records = recordsOf(reply, done)
        if (records.length === 0) reply(done)
        else groups.write([], records, () => reply(done))
      })
    groups.of(group).makeQueue({ ...settings, isProvisional: packet.isProvisional === true }, principal, nowMs)
    if (action === 'create') return this.#context.queue.whenCommitted(() => reply(done))
    groups.of(group).setPaused(action === 'pause', reply.by, nowMs, answer)
  }
}

/** The request that an entry of WRITES stands for. So both forms have the same checks, refusals and audit. */
export function requestOfWrite(write: ListedWrite): WriteRequest {
  return {
    type: PacketType.QUEUEREQ,
    requestId: write.requestId,
    action: 'write',
    group: '',
    id: write.id,
    selection: null,
    settings: null,
    holder: write,
    output: write,
    isListed: true,
  }
}

/** @throws GomqError INVALID_ARGUMENT */
function guardedQueue(action: string, name: string): GuardedGroup {
  if (isOfQueue(name)) return { name, settings: queueTopics(name) }
  throw new GomqError('INVALID_ARGUMENT', `${action} needs a queue, and this is another group`)
}

function selectionOf({ selection }: QueuereqPacket): NonNullable<QueuereqPacket['selection']> {
  if (selection?.key != null && selection.skip) throw new GomqError('INVALID_ARGUMENT', 'skip does not work with key')
  if (selection != null) return selection
  throw new GomqError('INVALID_ARGUMENT', 'the request needs a selection of jobs')
}

/** The bytes are copied, because they are a view of a frame. */
function updateOf({ update }: QueuereqPacket): JobUpdate {
  const { value = null, delay = null, priority = null, checkpoint } = update ?? {}
  return {
    value: value && { ...value, bytes: new Uint8Array(value.bytes) },
    delay,
    priority,
    checkpoint: checkpoint && new Uint8Array(checkpoint),
  }
}
