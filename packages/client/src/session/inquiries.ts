import {
  DEDUPE_FEATURE,
  GomqError,
  GROUP_MESSAGES_FEATURE,
  type ListreqPacket,
  type ListrespPacket,
  type Packet,
  PacketType,
  type PubidackPacket,
  type PubidPacket,
  type RetryreqPacket,
  type RetryrespPacket,
  SCHEDULES_FEATURE,
  type SchedreqPacket,
  type SchedrespPacket,
  type SchedulePacket,
  topicOf,
} from '@gomq/protocol'
import type { Waiter } from './waiter.js'

const NO_LISTS = 'the broker does not list the messages of groups; that came with @gomq/broker 0.3.0'
const NO_SCHEDULES = 'the broker has no schedules; they came with @gomq/broker 0.3.0'
const LOST_RUN = 'the connection was lost before the broker answered; the schedule may have run'

const NO_IDS = 'the broker does not recognise messages by a dedupeId; that came with @gomq/broker 0.3.0'

/** The feature that each request needs, and the error if the broker does not have it. */
const NEEDS: { readonly [type in Inquiry['type']]: readonly [feature: string, refusal: string] } = {
  [PacketType.LISTREQ]: [GROUP_MESSAGES_FEATURE, NO_LISTS],
  [PacketType.RETRYREQ]: [GROUP_MESSAGES_FEATURE, NO_LISTS],
  [PacketType.SCHEDULE]: [SCHEDULES_FEATURE, NO_SCHEDULES],
  [PacketType.SCHEDREQ]: [SCHEDULES_FEATURE, NO_SCHEDULES],
  [PacketType.PUBID]: [DEDUPE_FEATURE, NO_IDS],
}

/** A request that can be repeated, without its request id. */
export type Inquiry =
  | Omit<ListreqPacket, 'requestId'>
  | Omit<RetryreqPacket, 'requestId'>
  | Omit<SchedulePacket, 'requestId'>
  | Omit<SchedreqPacket, 'requestId'>
  | Omit<PubidPacket, 'requestId'>

/** The broker's answer to an {@link Inquiry}. */
export type InquiryAnswer = ListrespPacket | RetryrespPacket | SchedrespPacket | PubidackPacket

/** What inquiries need from their session. */
export interface InquiriesPort {
  readonly isEstablished: boolean
  /** Milliseconds to wait for an answer, reconnecting included. */
  readonly requestTimeoutMs: number
  hasFeature(feature: string): boolean
  nextRequestId(): number
  send(packet: Packet): void
}

interface Asked {
  readonly inquiry: Inquiry
  /** More than one if the request also replaces earlier ones, see {@link Inquiries.handleConnected}. */
  readonly waiters: Waiter<InquiryAnswer>[]
  readonly timeoutMs: number
  readonly deadlineMs: number
  /** When the request was sent for the first time; undefined: it was never sent. */
  sentMs: number | undefined
}

/**
 * Requests about a group's messages or about schedules, and publishes with a `dedupeId`. After a lost connection they
 * are sent again, because a repetition does no harm. The only exception is a request to run a schedule now.
 */
export class Inquiries {
  readonly #port: InquiriesPort
  #asked = new Map<number, Asked>()
  /** Requests that wait for earlier publishes before they can be sent. */
  readonly #held = new Set<Asked>()

  constructor(port: InquiriesPort) {
    this.#port = port
  }

  get isIdle(): boolean {
    return this.#asked.size + this.#held.size === 0
  }

  /**
   * @param timeoutMs  how long to wait for the answer, reconnecting included
   * @param inTurn     gets a function `send`, and calls it when the request may be sent; at once by default
   */
  ask(
    inquiry: Inquiry,
    waiter: Waiter<InquiryAnswer>,
    nowMs: number,
    timeoutMs: number = this.#port.requestTimeoutMs,
    inTurn: (send: (nowMs: number) => void) => void = (send) => send(nowMs),
  ): void {
    const asked = { inquiry, waiters: [waiter], timeoutMs, deadlineMs: nowMs + timeoutMs, sentMs: undefined }
    this.#held.add(asked)
    inTurn((atMs) => {
      if (this.#held.delete(asked)) this.#send(asked, atMs)
    })
  }

  /**
   * Called when the client has connected. Sends all requests without an answer again. If several publishes replace each
   * other (option `replace`), it sends only the last one, and that answer counts for all of them. The last message may
   * be delivered already, and a resent earlier one would then be delivered too.
   */
  handleConnected(nowMs: number): void {
    const asked = [...this.#asked.values()]
    this.#asked = new Map()
    const last = new Map(asked.map((each) => [replacedBy(each.inquiry), each]))
    last.delete(undefined)
    for (const each of asked) {
      const later = last.get(replacedBy(each.inquiry))
      if (later !== undefined && later !== each) later.waiters.push(...each.waiters)
      else if (each.sentMs !== undefined && isOnce(each.inquiry)) fail(each, new GomqError('OUTCOME_UNKNOWN', LOST_RUN))
      else this.#send(each, nowMs)
    }
  }

  /** Called when the broker has answered a request. Ignores unknown ids. */
  handleAnswer(packet: InquiryAnswer): void {
    for (const waiter of this.#take(packet.requestId)?.waiters ?? []) waiter.resolve(packet)
  }

  /**
   * Called when the broker has refused a request.
   *
   * @returns whether this class sent the request
   */
  handleRefused(requestId: number, error: GomqError): boolean {
    const asked = this.#take(requestId)
    if (asked !== undefined) fail(asked, error)
    return asked !== undefined
  }

  handleTick(nowMs: number): void {
    for (const asked of this.#held) if (isLate(asked, nowMs)) this.#held.delete(asked)
    for (const [requestId, asked] of this.#asked) if (isLate(asked, nowMs)) this.#asked.delete(requestId)
  }

  /** The earliest deadline; undefined if nothing waits. */
  nextDeadlineMs(): number | undefined {
    let earliestMs: number | undefined
    for (const { deadlineMs } of this.#all()) earliestMs = Math.min(earliestMs ?? deadlineMs, deadlineMs)
    return earliestMs
  }

  /** Rejects all requests with `error`. Called when the session ends. */
  endAll(error: GomqError): void {
    for (const asked of this.#all()) fail(asked, error)
    this.#asked.clear()
    this.#held.clear()
  }

  *#all(): Generator<Asked> {
    yield* this.#held
    yield* this.#asked.values()
  }

  #send(asked: Asked, nowMs: number): void {
    const { isEstablished, hasFeature, nextRequestId, send } = this.#port
    const requestId = nextRequestId()
    const { inquiry } = asked
    const [feature, refusal] = NEEDS[inquiry.type]
    if (isEstablished && !hasFeature(feature)) return fail(asked, new GomqError('UNSUPPORTED_FEATURE', refusal))
    this.#asked.set(requestId, asked)
    if (!isEstablished) return
    asked.sentMs ??= nowMs
    send(
      inquiry.type === PacketType.PUBID
        ? { ...inquiry, requestId, heldMs: Math.round(nowMs - asked.sentMs) }
        : { ...inquiry, requestId },
    )
  }

  #take(requestId: number): Asked | undefined {
    const asked = this.#asked.get(requestId)
    this.#asked.delete(requestId)
    return asked
  }
}

/** Whether the request must not be repeated, because the broker would do it twice. */
function isOnce(inquiry: Inquiry): boolean {
  return inquiry.type === PacketType.SCHEDREQ && inquiry.action === 'run'
}

/** Rejects a request if its deadline has passed. @returns whether it was rejected */
function isLate(asked: Asked, nowMs: number): boolean {
  const { timeoutMs, deadlineMs } = asked
  if (nowMs < deadlineMs) return false
  fail(asked, new GomqError('TIMEOUT', `the broker did not answer within ${timeoutMs} ms`))
  return true
}

function fail({ waiters }: Asked, error: GomqError): void {
  for (const waiter of waiters) waiter.reject(error)
}

/** A key that is the same for all messages that replace each other; undefined for other requests. */
function replacedBy(inquiry: Inquiry): string | undefined {
  if (inquiry.type !== PacketType.PUBID || !inquiry.isReplacing) return undefined
  return `${topicOf(inquiry.batch)}\0${inquiry.dedupeId}`
}
