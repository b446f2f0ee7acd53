import {
  appendTimeMsOf,
  type DispatchPacket,
  type EngineAnswer,
  type ErrorCode,
  OPERATOR_DISCONNECT,
  PacketType,
} from '@gomq/protocol'
import { Histogram, WAIT_BOUNDS } from './histogram.js'
import { JobMeasures } from './job-measures.js'
import { PublishTimes } from './publish-times.js'
import { RefusalCounts } from './refusal-counts.js'
import { TopicCounts } from './topic-counts.js'
import { Traffic } from './traffic.js'

/** The protocol of clients inside the broker, through which HTTP publishes and subscribes. */
export const HTTP = 'http'

/** Protocols that are shown from the start, even if no client has used them. */
const PROTOCOLS = ['native', 'mqtt', HTTP]

/**
 * Why the broker lost a client that sent no DISCONNECT:
 *
 * - `gone`: its connection ended
 * - `silent`: it sent nothing for too long
 * - `slow`: it did not read what it was sent
 * - `replaced`: another connection took over its client id or its producer id
 * - `refused`: the broker closed the connection because of an error
 */
export type LossReason = 'gone' | 'silent' | 'slow' | 'replaced' | 'refused'

/**
 * Maps the error code with which the broker closes a connection to the reason for the loss. All other codes count as
 * `refused`.
 */
const REASONS: { readonly [Code in ErrorCode]?: LossReason | undefined } = {
  KEEP_ALIVE_TIMEOUT: 'silent',
  SLOW_CONSUMER: 'slow',
  SESSION_TAKEN_OVER: 'replaced',
  PRODUCER_FENCED: 'replaced',
  CONNECTION_LOST: 'replaced',
}

/** Error codes with which the broker closes all connections at once, because it stops or another broker leads. */
const ENDS: ReadonlySet<ErrorCode> = new Set<ErrorCode>(['SHUTTING_DOWN', 'NOT_LEADER', 'NO_LEADER', 'STORAGE_FAILED'])

/**
 * Counts what clients do from the moment when this broker becomes the leader. It has no counts for single clients or
 * topics. Counting is cheap: a few additions per packet, even if the packet contains thousands of messages.
 */
export class ClientMeasures {
  readonly publishTimes: PublishTimes
  /** Seconds from the moment when a message is stored until a consumer group first dispatches it. */
  readonly groupWaitSeconds: Histogram = new Histogram(WAIT_BOUNDS)
  readonly jobs: JobMeasures = new JobMeasures()
  /** Counts for the topic filters of `--count-topics`. */
  readonly topics: TopicCounts
  /** The counts behind {@link refusals}, to which the broker adds. @internal */
  readonly refusalCounts: RefusalCounts = new RefusalCounts()
  readonly #nowMs: () => number
  readonly #traffic = new Map<string, Traffic>()
  readonly #lost = new Map<LossReason, number>(
    (['gone', 'silent', 'slow', 'replaced', 'refused'] as const).map((reason) => [reason, 0]),
  )
  /** Number of answers so far that told a client about a refusal. */
  refusingAnswers = 0

  /**
   * @param nowMs          ms since 1970
   * @param monotonicMs    clock for durations
   * @param countedTopics  topic filters for {@link topics}
   */
  constructor(nowMs: () => number, monotonicMs: () => number, countedTopics: readonly string[]) {
    this.topics = new TopicCounts(countedTopics)
    for (const name of PROTOCOLS) this.trafficOf(name)
    this.#nowMs = nowMs
    this.publishTimes = new PublishTimes(monotonicMs)
  }

  get traffic(): ReadonlyMap<string, Traffic> {
    return this.#traffic
  }

  /** Refused requests and connections by error code. */
  get refusals(): ReadonlyMap<ErrorCode, number> {
    return this.refusalCounts
  }

  /** Number of lost clients by reason. */
  get lost(): ReadonlyMap<LossReason, number> {
    return this.#lost
  }

  /** The traffic of all protocols together. */
  get stats(): Readonly<Record<string, number>> {
    const sums: Record<string, number> = {}
    for (const { stats } of this.#traffic.values())
      for (const [name, value] of Object.entries(stats)) sums[name] = (sums[name] ?? 0) + value
    return sums
  }

  /** Returns the traffic of a protocol, and creates it on first use. */
  trafficOf(protocol: string): Traffic {
    let traffic = this.#traffic.get(protocol)
    if (traffic === undefined) {
      traffic = new Traffic(this.topics)
      this.#traffic.set(protocol, traffic)
    }
    return traffic
  }

  /**
   * Counts a packet that the broker sends to a client.
   * @param isConnected  whether the client had already completed its CONNECT
   */
  handleAnswer(traffic: Traffic, packet: EngineAnswer, isConnected: boolean): void {
    const messages = traffic.handleAnswer(packet)
    if (packet.type === PacketType.DISPATCH) this.#handleDispatch(packet, messages)
    if (packet.type !== PacketType.ERROR && packet.type !== PacketType.DISCONNECT) return
    this.refusingAnswers++
    // HTTP counts its own refusals, because the engine does not see all of them.
    if (traffic === this.trafficOf(HTTP) || packet.code === null) return
    if (packet.type === PacketType.ERROR) this.handleRefusal(packet.code)
    else if (packet !== OPERATOR_DISCONNECT) this.handleClosed(packet.code, isConnected)
  }

  handleRefusal(code: ErrorCode): void {
    this.refusalCounts.add(code)
  }

  /** Counts a connection that the broker closes with this code. */
  handleClosed(code: ErrorCode, isConnected: boolean): void {
    if (ENDS.has(code)) return
    const reason = REASONS[code] ?? 'refused'
    if (reason === 'refused') this.handleRefusal(code)
    if (isConnected) this.handleLost(reason)
  }

  /** Counts a connected client that was lost without a DISCONNECT. */
  handleLost(reason: LossReason): void {
    this.#lost.set(reason, this.#lost.get(reason)! + 1)
  }

  #handleDispatch({ attempt, dispatchId, header, payload }: DispatchPacket, messages: number): void {
    // Only first attempts of stored messages count. Unlogged messages have the dispatch id 0.
    if (attempt !== 1 || dispatchId === 0) return
    const waitedMs = this.#nowMs() - appendTimeMsOf(header ?? payload)
    this.groupWaitSeconds.observe(Math.max(0, waitedMs) / 1000, messages)
  }
}
