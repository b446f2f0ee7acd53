import {
  countedBytesOf,
  type FencereqPacket,
  type FencerespPacket,
  GomqError,
  type InterestreqPacket,
  type InterestrespPacket,
  type JobreqPacket,
  type JobrespPacket,
  type ListedWrite,
  type ListreqPacket,
  type ListrespPacket,
  OutputList,
  PASSING_REFUSALS,
  type Packet,
  PacketType,
  type PagesPacket,
  type PubidackPacket,
  type PubidPacket,
  type PushedPage,
  type QueuereqPacket,
  type QueuerespPacket,
  type RetryreqPacket,
  type RetryrespPacket,
  type SchedreqPacket,
  type SchedrespPacket,
  type SchedulePacket,
  type TenantreqPacket,
  type TenantrespPacket,
  topicOf,
  type WrittenPacket,
} from '@gomq/protocol'
import { OUTPUT_CREDIT_BYTES } from './limits.js'
import type { OpenCall } from './open-calls.js'
import { asRepeatable, repeatAdvice } from './repeatable.js'
import type { Waiter } from './waiter.js'

/** The actions of QUEUEREQ that may run twice, and so need no stored answer. */
const REPEATABLE_ACTIONS = ['counts', 'list', 'get', 'create', 'logs', 'queues', 'total', 'workers', 'write']

/** A request that can be repeated, without its request id. */
export type BrokerRequest =
  | Omit<ListreqPacket, 'requestId'>
  | Omit<RetryreqPacket, 'requestId'>
  | Omit<SchedulePacket, 'requestId'>
  | Omit<SchedreqPacket, 'requestId'>
  | Omit<PubidPacket, 'requestId'>
  | (Omit<JobreqPacket, 'requestId'> & {
      /** @internal */
      readonly listener?: PageListener
    })
  | Omit<TenantreqPacket, 'requestId'>
  | Omit<QueuereqPacket, 'requestId'>
  | Omit<InterestreqPacket, 'requestId'>
  | Omit<FencereqPacket, 'requestId'>

/** Lets a JOBREQ `output` stay open. */
export interface PageListener {
  /** Called once. `withdraw` ends the request, which then gets neither pages nor an answer. */
  handleAsked(withdraw: () => void): void
  /** The next chunks. The answer follows behind the last of them. */
  handlePage(page: PushedPage): void
}

/** The broker's answer to an {@link BrokerRequest}. */
export type BrokerAnswer =
  | ListrespPacket
  | RetryrespPacket
  | SchedrespPacket
  | PubidackPacket
  | JobrespPacket
  | TenantrespPacket
  | QueuerespPacket
  | InterestrespPacket
  | FencerespPacket

/** What requests need from their session. */
export interface PendingRequestsPort {
  readonly isEstablished: boolean
  /** Milliseconds to wait for an answer, reconnecting included. */
  readonly requestTimeoutMs: number
  nextRequestId(): number
  openCall(): OpenCall
  send(packet: Packet): void
}

interface Asked {
  readonly request: BrokerRequest
  /** More than one if the request also replaces earlier ones, see {@link PendingRequests.handleConnected}. */
  readonly waiters: Waiter<BrokerAnswer>[]
  readonly timeoutMs: number
  readonly deadlineMs: number
  /** When the request was sent for the first time; undefined: it was never sent. */
  sentMs: number | undefined
  /** Set if the request changes something, except for PUBID, which has a `callId` of its own. */
  readonly call: OpenCall | undefined
  /** Each connection gives it a new one. */
  requestId: number
  /** For a request with a {@link PageListener}: the offset of its last chunk in PAGES, and the counted bytes of all. */
  pushedTo: number | undefined
  pushedBytes: number
}

/**
 * Requests about a group's messages, tenants, jobs or schedules, and single messages with a `dedupeId`. After a lost
 * connection they are sent again, and the broker repeats its first answer.
 */
export class PendingRequests {
  readonly #port: PendingRequestsPort
  #asked = new Map<number, Asked>()
  /** The writes of output that wait for {@link flush}. */
  readonly #writes = new OutputList<ListedWrite>((writes) => this.#port.send({ type: PacketType.WRITES, writes }))

  constructor(port: PendingRequestsPort) {
    this.#port = port
  }

  /** Whether no request has to be waited for. A wait for a job does not count, because it may last for days. */
  get isIdle(): boolean {
    for (const { request } of this.#asked.values())
      if (request.type !== PacketType.JOBREQ || request.waitMs === 0) return false
    return true
  }

  /** Whether no request is open, not even a wait for a job. */
  get isEmpty(): boolean {
    return this.#asked.size === 0
  }

  /** @param timeoutMs  how long to wait for the answer, reconnecting included */
  ask(
    request: BrokerRequest,
    waiter: Waiter<BrokerAnswer>,
    nowMs: number,
    timeoutMs: number = this.#port.requestTimeoutMs,
  ): void {
    const call = isCall(request) ? this.#port.openCall() : undefined
    const deadlineMs = nowMs + timeoutMs
    const asked: Asked = {
      request,
      waiters: [waiter],
      timeoutMs,
      deadlineMs,
      call,
      sentMs: undefined,
      requestId: 0,
      pushedTo: undefined,
      pushedBytes: 0,
    }
    this.#send(asked, nowMs)
    if (request.type === PacketType.JOBREQ) request.listener?.handleAsked(() => this.#withdraw(asked))
  }

  /**
   * Sends the writes of output so far in one packet. Must be called before any other packet, to keep the order.
   * Without a connection it drops them, and {@link handleConnected} lists them again.
   */
  flush(): void {
    if (this.#port.isEstablished) this.#writes.flush()
    else this.#writes.clear()
  }

  /**
   * Called when the client has connected. Sends all requests without an answer again. If several publishes replace each
   * other (option `replace`), it sends only the last one, and that answer counts for all of them. The last message may
   * be delivered already, and a resent earlier one would then be delivered too.
   */
  handleConnected(nowMs: number): void {
    const asked = [...this.#asked.values()]
    this.#asked = new Map()
    const last = new Map(asked.map((each) => [replacedBy(each.request), each]))
    last.delete(undefined)
    for (const each of asked) {
      const later = last.get(replacedBy(each.request))
      if (later !== undefined && later !== each) later.waiters.push(...each.waiters)
      else this.#send(each, nowMs)
    }
  }

  /** Called when the broker has answered a request. Ignores unknown ids. */
  handleAnswer(packet: BrokerAnswer): void {
    const asked = this.#take(packet.requestId)
    if (asked === undefined) return
    asked.call?.close()
    for (const waiter of asked.waiters) waiter.resolve(packet)
  }

  handleWritten({ requestIds }: WrittenPacket): void {
    for (const requestId of requestIds)
      this.handleAnswer({ type: PacketType.QUEUERESP, requestId, counts: [], jobs: [], next: null })
  }

  handlePages({ pages }: PagesPacket): void {
    for (const page of pages) {
      const asked = this.#asked.get(page.requestId)
      if (asked?.request.type !== PacketType.JOBREQ) continue
      asked.pushedTo = page.offsets.at(-1) ?? asked.pushedTo
      asked.pushedBytes += countedBytesOf(page.chunks)
      asked.request.listener?.handlePage(page)
    }
  }

  /**
   * Called when the broker has refused a request.
   *
   * @returns whether this class sent the request
   */
  handleRefused(requestId: number, error: GomqError): boolean {
    // The broker will close the connection, and the request is sent again on the next one.
    const type = this.#asked.get(requestId)?.request.type
    if (PASSING_REFUSALS.has(error.code) && (type === PacketType.JOBREQ || type === PacketType.QUEUEREQ)) return true
    const asked = this.#take(requestId)
    if (asked === undefined) return false
    // The broker doubts whether a removed job has started. A second removal would hide that.
    if (asked.request.type === PacketType.QUEUEREQ && asked.request.action === 'remove') reject(asked, error)
    else fail(asked, error)
    return true
  }

  handleTick(nowMs: number): void {
    for (const [requestId, asked] of this.#asked) if (isLate(asked, nowMs)) this.#asked.delete(requestId)
  }

  /** The earliest deadline; undefined if nothing waits. */
  nextDeadlineMs(): number | undefined {
    let earliestMs: number | undefined
    for (const { deadlineMs } of this.#asked.values()) earliestMs = Math.min(earliestMs ?? deadlineMs, deadlineMs)
    return earliestMs
  }

  /** Rejects all requests with `error`. Called when the session ends. */
  endAll(error: GomqError): void {
    for (const asked of this.#asked.values()) fail(asked, error)
    this.#asked.clear()
  }

  #send(asked: Asked, nowMs: number): void {
    const { isEstablished, nextRequestId, send } = this.#port
    const requestId = (asked.requestId = nextRequestId())
    const { request } = asked
    if (!isEstablished) return void this.#asked.set(requestId, asked)
    this.#asked.set(requestId, asked)
    asked.sentMs ??= nowMs
    if (request.type === PacketType.JOBREQ && request.listener) return send(this.#openRead(asked, request))
    if (request.type === PacketType.QUEUEREQ && request.action === 'write') {
      const { id, holder, output } = request
      // A handler may block the event loop after its first chunk, and a list waits for the end of the turn.
      if (id !== null && holder && output && output.sequence > 0) {
        const write = { requestId, id, member: holder.member, dispatchId: holder.dispatchId, ...output }
        return this.#writes.add(write, countedBytesOf(output.chunks))
      }
    }
    send(
      request.type === PacketType.PUBID
        ? { ...request, requestId, heldMs: request.heldMs + Math.round(nowMs - asked.sentMs) }
        : Object.assign({ requestId }, request, asked.call && { call: asked.call.send(nowMs) }),
    )
  }

  /** After a reconnect it goes on behind the pushed chunks, and these still count against its credit. */
  #openRead({ requestId, pushedTo, pushedBytes }: Asked, request: Omit<JobreqPacket, 'requestId'>): JobreqPacket {
    const seen = pushedTo === undefined ? request.seen : `${pushedTo}`
    return { ...request, requestId, seen, creditBytes: Math.max(0, OUTPUT_CREDIT_BYTES - pushedBytes) }
  }

  #withdraw(asked: Asked): void {
    const [{ isEstablished, send }, { requestId }] = [this.#port, asked]
    if (!this.#asked.delete(requestId)) return
    if (isEstablished) send({ type: PacketType.WITHDRAW, requestId })
    // A promise that stays open would hold the request for as long as the reader's signal lives.
    fail(asked, new GomqError('ABORTED', 'the reader has left'))
  }

  #take(requestId: number): Asked | undefined {
    const asked = this.#asked.get(requestId)
    this.#asked.delete(requestId)
    return asked
  }
}

/** Whether the request changes something and takes a `call`. */
function isCall(request: BrokerRequest): boolean {
  if (request.type === PacketType.SCHEDREQ) return request.action !== 'list' && request.action !== 'get'
  if (request.type === PacketType.JOBREQ) return request.action === 'cancel'
  if (request.type === PacketType.QUEUEREQ) return !REPEATABLE_ACTIONS.includes(request.action)
  if (request.type === PacketType.TENANTREQ) return request.change !== null || request.isReset === true
  return request.type === PacketType.RETRYREQ || request.type === PacketType.SCHEDULE
}

/** Whether the request must not be done twice. */
function isOnce(request: BrokerRequest): boolean {
  return request.type === PacketType.SCHEDREQ && request.action === 'run'
}

/** Rejects a request if its deadline has passed. @returns whether it was rejected */
function isLate(asked: Asked, nowMs: number): boolean {
  const { timeoutMs, deadlineMs, call, sentMs } = asked
  if (nowMs < deadlineMs) return false
  const silence = `the broker did not answer within ${timeoutMs} ms`
  if (call === undefined || sentMs === undefined) fail(asked, new GomqError('TIMEOUT', silence))
  else
    fail(
      asked,
      new GomqError(
        'OUTCOME_UNKNOWN',
        `${silence}, and may still make the change; ${repeatAdvice(!isOnce(asked.request))}`,
      ),
    )
  return true
}

function fail(asked: Asked, error: GomqError): void {
  reject(asked, isOnce(asked.request) ? error : asRepeatable(error))
}

function reject({ waiters, call }: Asked, error: GomqError): void {
  call?.close()
  for (const waiter of waiters) waiter.reject(error)
}

/** A key that is the same for all messages that replace each other; undefined for other requests. */
function replacedBy(request: BrokerRequest): string | undefined {
  if (request.type !== PacketType.PUBID || !request.isReplacing) return undefined
  return `${topicOf(request.batch)}\0${request.dedupeId}`
}
