import {
  type ConnackPacket,
  FENCE_TOPICS_MAX,
  type FencerespPacket,
  type JobrespPacket,
  type LogRun,
  type Offset,
  OUTBOX_HEADER,
  PacketType,
  partingOffset,
  type TransactedPacket,
} from '@gomq/protocol'
import type { BrokerAnswer, BrokerRequest } from '../../session/pending-requests.js'
import * as internal from '../member-keys.js'
import type { Transaction } from './transaction.js'

const PROBE_ID = '00000000-0000-0000-0000-000000000000'
const JOB_REQUEST = { type: PacketType.JOBREQ, id: null, name: null, waitMs: 0, seen: null, from: 0 } as const

/** What a fence needs from its client. */
export interface FencePort {
  /** Of the newest connection. */
  connack(): ConnackPacket | undefined
  newToken(): number
  ask(request: BrokerRequest): Promise<BrokerAnswer>
  transaction(token: number | undefined, onStored: (packet: TransactedPacket) => void): Transaction
}

/** A place in a log. A run's id tells apart the equal offsets of two logs. */
export interface LogPosition {
  readonly run: string
  readonly offset: number
}

/** What a broker has said about its log and about the user's permissions. */
export interface BrokerView {
  /** The position of the newest record. */
  readonly end: LogPosition
  /** The newest runs of the log, oldest first. */
  readonly runs: readonly LogRun[]
  /** What tells the log and its restores from all others. Undefined: no fence was taken yet. */
  readonly origin: LogRun | undefined
  /** The half-open ranges of offsets that the log has skipped, as a restore does. */
  readonly skipped: readonly (readonly [from: number, to: number])[]
  /** Of the topics that were asked about, those to which the user may not publish. */
  readonly denied: ReadonlySet<string>
  /** The half-open ranges of offsets at which this log lacks what a run has stored. */
  lostOf(run: string): (readonly [from: number, to: number])[]
  /** Whether the client has not connected again since. */
  isCurrent(): boolean
}

/** The broker's answer to a transaction of a {@link Fence}. */
export interface FencedAck {
  /** The highest offset at which a batch begins; -1 if nothing was stored. */
  readonly offset: number
  /** For each job that was a duplicate, the id of the earlier job; empty if the earlier message is no job. */
  readonly earlierJobs: ReadonlyMap<string, string>
  readonly duplicateIds: readonly string[]
}

/**
 * Sends for one of several processes that take turns, such as the relays of an outbox. When any of them calls
 * {@link take} again, the broker refuses what was sent before and arrives late.
 */
export class Fence {
  readonly #port: FencePort
  readonly #name: string
  #token: number | undefined

  constructor(port: FencePort, name: string) {
    this.#port = port
    this.#name = name
  }

  /** Replaces the last sender. It must be called once. */
  async take(topics: readonly string[]): Promise<BrokerView> {
    const token = this.#port.newToken()
    const view = await this.#ask(token, topics)
    this.#token = token
    return view
  }

  /** Asks the broker, and replaces no sender. */
  look(topics: readonly string[] = []): Promise<BrokerView> {
    return this.#ask(null, topics)
  }

  /** Commits what `fill` adds. @throws GomqError PRODUCER_FENCED, TABLE_FULL, or as `transaction.commit` */
  async commit(fill: (transaction: Transaction) => void): Promise<FencedAck> {
    const earlierJobs = new Map<string, string>()
    let offset = -1
    const transaction = this.#port.transaction(this.#token, ({ baseOffsets, knownJobs }) => {
      offset = Math.max(...baseOffsets)
      for (let i = 0; i < (knownJobs?.length ?? 0); i += 2) earlierJobs.set(knownJobs![i]!, knownJobs![i + 1]!)
    })
    fill(transaction)
    const { duplicateIds = [] } = await transaction.commit()
    return { offset, earlierJobs, duplicateIds }
  }

  /** Finds a delayed message by its id, with a message that expires at once. Without one, that probe is stored. */
  async probe(topic: string, dedupeId: string, delayMs: number): Promise<{ offset: number; isProbe: boolean }> {
    const transaction = this.#port.transaction(this.#token, () => {})
    // With the header of an outbox, the next relay removes a probe that this one leaves behind.
    const timestamp = Date.now()
    const headers = { [OUTBOX_HEADER]: `${PROBE_ID}@${timestamp}` }
    transaction.publish(topic, '', { dedupeId, dedupeMs: 1, delayMs, ttlMs: 1, headers, timestamp })
    const { baseOffsets, duplicateIds } = await transaction.commit()
    return { offset: baseOffsets[0]!, isProbe: !duplicateIds?.length }
  }

  /**
   * The end that the log had so many ms ago. It is after `offset` if the message there has come from an outbox.
   */
  async endAgo(ms: number, offset?: number): Promise<number> {
    const fields = { name: this.#name, token: null, topics: [], agoMs: Math.max(0, Math.floor(ms)), offset }
    return ((await this.#port.ask({ type: PacketType.FENCEREQ, ...fields })) as FencerespPacket).logEndOffset
  }

  /** The id of the job, if it was added below `before`. @throws GomqError NOT_AUTHORIZED, NO_SUCH_JOB */
  async find(group: string, which: { id: string } | { name: string }, before: number | undefined): Promise<string> {
    const answer = await this.#port.ask({ ...JOB_REQUEST, action: 'status', group, ...which, before })
    return (answer as JobrespPacket).jobs[0]!.id
  }

  /** As `job.cancel`. @throws GomqError PRODUCER_FENCED, NOT_AUTHORIZED, NO_SUCH_JOB */
  async cancel({ group, id }: { readonly group: string; readonly id: string }): Promise<boolean> {
    const answer = await this.#port.ask({ ...JOB_REQUEST, action: 'cancel', group, id, fence: this.#token })
    return (answer as JobrespPacket).isCancelled
  }

  async #ask(token: number | null, topics: readonly string[]): Promise<BrokerView> {
    const port = this.#port
    const ask = (own: number | null, some: string[]) =>
      port.ask({ type: PacketType.FENCEREQ, name: this.#name, token: own, topics: some }) as Promise<FencerespPacket>
    const [first, ...others] = partsOf(topics)
    const { logEndOffset, skipped, denied, origin } = await ask(token, first!)
    const connack = port.connack()!
    for (const some of others) denied.push(...(await ask(null, some)).denied)
    const runs = connack.logRuns ?? []
    const ranges = skipped.flatMap((from, i) => (i % 2 === 0 ? [[from, skipped[i + 1]!] as const] : []))
    return {
      end: { run: runs.at(-1)?.id ?? '', offset: logEndOffset - 1 },
      runs,
      origin: origin ?? undefined,
      skipped: ranges,
      denied: new Set(denied),
      lostOf(id) {
        const parting = partingOffset([{ id, startOffset: 0 as Offset }], runs)
        return Number.isFinite(parting) ? [...ranges, [parting, Number.MAX_SAFE_INTEGER]] : ranges
      },
      isCurrent: () => port.connack() === connack,
    }
  }
}

/** Divides topics into at least one part, each small enough for a request. */
function partsOf(topics: readonly string[]): string[][] {
  const parts: string[][] = [[]]
  let length = 0
  for (const topic of topics) {
    if (length > 8192 || parts.at(-1)!.length === FENCE_TOPICS_MAX) {
      parts.push([])
      length = 0
    }
    parts.at(-1)!.push(topic)
    length += topic.length
  }
  return parts
}

/** A fence of a `GomqClient`, which may be from another copy of this package. */
export function fenceOf(client: object, name: string): Fence {
  return new Fence(Object(client)[internal.fencePort], name)
}
