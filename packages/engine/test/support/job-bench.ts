import type { BatchJobs, JobreqPacket, ListedJob } from '@gomq/protocol'
import { decodeUtf8, type Packet, PacketType, type TransactPacket } from '@gomq/protocol'
import { type BatchShape, batchOf } from './client-batch.js'
import { NATIVE } from './engine-bench.js'
import { GroupBench, type Handed, type JoinOptions } from './group-bench.js'

/** The connection of the program that adds jobs and asks about them. */
export const CALLER = 9

/** A job to add. Its message has the text `job <number>`. */
export interface NewJob
  extends Partial<Pick<BatchJobs, 'group' | 'keepMs' | 'onChildFailure' | 'settings'>>,
    BatchShape {
  readonly number: number
  readonly topic?: string
  readonly name?: string
  readonly after?: readonly number[]
  readonly laterParent?: number
  readonly dedupeId?: string
  readonly isReplacing?: boolean
}

/** The id of the job with this number. */
export const idOf = (number: number): string => number.toString(16).padStart(24, '0')

/** The number of the job whose message this is. */
export const numberOf = ({ text }: Handed): number => Number(text.split(' ')[1])

/** A {@link GroupBench} with a program that adds jobs, by default for the group `g`. */
export class JobBench extends GroupBench {
  constructor(init: ConstructorParameters<typeof GroupBench>[0] = {}) {
    super(init)
    this.connect(CALLER, 'caller', { features: NATIVE })
  }

  override crash({ commits = true }: { commits?: boolean } = {}): void {
    super.crash({ commits })
    this.closed.clear()
    if (commits) this.connect(CALLER, 'caller', { features: NATIVE })
  }

  /** Joins as a worker of today's client. */
  work(connectionId: number, options: JoinOptions = {}, group = 'g'): void {
    this.join(connectionId, group, { member: connectionId, consumer: 'worker', ...options })
  }

  /** Sends one transaction. Nothing commits. */
  sendAdd(
    jobs: readonly NewJob[],
    connectionId = CALLER,
    marks: Pick<TransactPacket, 'isFollowUp' | 'isUrgent' | 'addedBy' | 'call'> = {},
  ): number {
    const requestId = this.requestId()
    this.packet(connectionId, {
      ...{ type: PacketType.TRANSACT, requestId, acks: [], ...marks },
      batches: jobs.map(({ number, topic = 'jobs/a', after, ...shape }) =>
        batchOf(topic, [`job ${number}`], after ? { delay: 1, ...shape } : shape),
      ),
      ids: jobs.map(({ dedupeId, isReplacing = false }) =>
        dedupeId === undefined ? null : { ids: [dedupeId], dedupeMs: 60_000, isReplacing, callId: 1 },
      ),
      jobs: jobs.map(
        ({
          number,
          group = 'g',
          keepMs = 60_000,
          name,
          after,
          laterParent,
          onChildFailure,
          settings,
          isReplacing,
        }) => ({
          group,
          settings,
          keepMs,
          onChildFailure,
          ids: [idOf(number)],
          names: name === undefined ? null : [name],
          after: after?.map(idOf) ?? null,
          ...(name !== undefined && isReplacing && { isReplacing }),
          ...(laterParent && { laterParent: idOf(laterParent) }),
        }),
      ),
    })
    return requestId
  }

  /** Adds jobs in one transaction. Everything commits. */
  add(...jobs: readonly NewJob[]): Packet | undefined {
    return this.answerTo(this.sendAdd(jobs))
  }

  /** Sends JOBREQ. Nothing commits. */
  sendAsk(number: number, action: JobreqPacket['action'], fields: Partial<JobreqPacket> = {}, from = CALLER): number {
    const requestId = this.requestId()
    const usual = { group: '', id: idOf(number), name: null, waitMs: 0, seen: null, from: 0 }
    this.packet(from, { type: PacketType.JOBREQ, requestId, action, ...usual, ...fields })
    return requestId
  }

  /** Commits everything, and takes the answer to a request; undefined: it has none yet. */
  answerTo(requestId: number, connectionId = CALLER): Packet | undefined {
    this.commitAll()
    const packets = this.sent.get(connectionId) ?? []
    const at = packets.findIndex((packet) => 'requestId' in packet && packet.requestId === requestId)
    return at < 0 ? undefined : packets.splice(at, 1)[0]
  }

  /** The job as text, see {@link textOf}. */
  status(number: number): string | undefined {
    return textOf(this.answerTo(this.sendAsk(number, 'result')))
  }

  /** @returns whether this request has cancelled the job */
  cancel(number: number): boolean {
    const answer = this.answerTo(this.sendAsk(number, 'cancel'))
    return answer?.type === PacketType.JOBRESP && answer.isCancelled
  }

  sendProgress(connectionId: number, { offset }: Handed, text: string): void {
    const value = new TextEncoder().encode(text)
    this.packet(connectionId, { type: PacketType.PROGRESS, subscriptionId: 1, offset, value })
  }

  /** Reports a message as done, with a result. Nothing commits. @returns the request id */
  sendDone(connectionId: number, { dispatchId, offset }: Handed, result: string, canWait?: true): number {
    const requestId = this.requestId()
    this.packet(connectionId, {
      ...{ type: PacketType.SETTLE, requestId, subscriptionId: 1, outcome: 'done' },
      ...{ messages: [dispatchId, offset, offset + 1], delayMs: null, reason: null, canWait },
      results: [{ offset, value: new TextEncoder().encode(result), code: null, error: null }],
    })
    return requestId
  }
}

/** An error's code, or each job as `done: its result`, `dead: its error`, `queued`. */
export function textOf(answer: Packet | undefined): string | undefined {
  if (answer?.type === PacketType.ERROR) return answer.code
  return answer?.type === PacketType.JOBRESP ? answer.jobs.map(textOfJob).join(', ') : undefined
}

function textOfJob(job: ListedJob | null): string {
  const bytes = job?.result ?? job?.progress
  const detail = bytes ? decodeUtf8(bytes) : job?.error
  return `${job?.state ?? 'unknown'}${detail ? `: ${detail}` : ''}`
}
