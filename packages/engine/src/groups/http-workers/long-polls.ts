import {
  FEATURE_LEVEL_HTTP_PREFETCH,
  GomqError,
  START_PERMIT_MS,
  TAKE_MESSAGES_MAX,
  type TenantSettings,
} from '@gomq/protocol'
import { checkWorksIn, type GuardedGroup } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import { Deadlines } from '../../collections/deadlines.js'
import { allowsFeatureLevel, needFeatureLevel } from '../../context/feature-gate.js'
import { TAKE_BUFFER_KEPT_MS, TAKE_GATHER_MS, TAKE_POLL_MS, TAKE_SEARCH_MS } from '../../limits.js'
import type { Member } from '../members/member.js'
import type { HttpLeases, TakenMessage } from './http-leases.js'
import { HttpWorker, type TakenPart } from './http-worker.js'
import type { HttpWorkersPort } from './http-workers-port.js'

/** The sender of a request. */
export interface Worker {
  readonly principal: Principal
  /** Its address without a port, for people. */
  readonly remote: string
  /** Gets a warning for the answer. */
  readonly warn?: ((warning: string) => void) | undefined
}

/** A request for messages of a group. */
export interface TakeRequest extends Worker {
  /** See `JoinPacket.process`. */
  readonly process?: string
  /** See `JoinPacket.kinds`. */
  readonly kinds?: readonly string[] | undefined
  /** The most messages that the worker starts at once. */
  readonly messagesMax: number
  /** The most further messages, which it starts later or returns. Their attempts count only once it has said so. */
  readonly prefetch?: number | undefined
  /** The most bytes of all messages together, unless there is only one. */
  readonly bytesMax: number
  readonly waitMs: number
  /** Undefined: the group's `ackTimeoutMs`. */
  readonly leaseMs: number | undefined
  /** Time that the worker needs to stop a handler. A job's time limit ends its lease so much later. */
  readonly graceMs?: number | undefined
  /** A hash of the user and the idempotency key. A request with the key of an earlier one gets that one's leases. */
  readonly key?: number | undefined
}

/** The answer to a {@link TakeRequest}. Its leases have committed. */
export interface Taken {
  /** In the order in which the group has dispatched them. */
  readonly parts: readonly Omit<TakenPart, 'dispatchId'>[]
  /** By offset. A message of the parts that is missing here was cancelled, and must not reach the worker. */
  readonly messages: ReadonlyMap<number, TakenMessage>
  readonly leaseMs: number
  /** For how long after the request has arrived its worker may start the prefetched messages. */
  readonly startWithinMs: number
  /** Whether the next request may get prefetched messages. */
  readonly mayPrefetch: boolean
  /** Of the group; undefined: it has none. */
  readonly tenants?: TenantSettings | undefined
}

const NOTHING_TAKEN: Taken = { parts: [], messages: new Map(), leaseMs: 0, startWithinMs: 0, mayPrefetch: false }

interface Waiting {
  readonly request: TakeRequest
  readonly httpWorker: HttpWorker
  readonly parts: TakenPart[]
  /** The most messages, with the prefetched ones. */
  readonly messagesMax: number
  readonly sinceMs: number
  /** Until then it waits for a first message. */
  readonly untilMs: number
  /** Until then it also waits while the group searches for messages. */
  searchUntilMs: number
  then(answer: Taken | GomqError): void
}

/** The requests that wait for messages of a group. Each is a member until it is answered. */
export class LongPolls {
  readonly #port: HttpWorkersPort
  readonly #leases: HttpLeases
  readonly #waiting = new Set<Waiting>()
  /** Those of them that have a key. */
  readonly #byKey = new Map<number, Waiting>()
  readonly #deadlines = new Deadlines<Waiting>()
  /** Requests that have messages, or whose time is over. */
  readonly #due = new Set<Waiting>()
  /** When the group's buffer is freed, unless another request comes. */
  #forgetMs = Number.POSITIVE_INFINITY

  constructor(port: HttpWorkersPort, leases: HttpLeases) {
    this.#port = port
    this.#leases = leases
  }

  /** When {@link check} must be called; infinity: never. */
  get nextMs(): number {
    return Math.min(this.#deadlines.nextMs ?? Number.POSITIVE_INFINITY, this.#forgetMs)
  }

  /**
   * Makes the request a member. The group must dispatch messages afterwards.
   * @param then  called once, unless the request is withdrawn
   * @returns a function that withdraws the request. It returns false, and does nothing, once the request has its answer
   *   or its leases are being recorded
   */
  add(request: TakeRequest, nowMs: number, then: Waiting['then']): () => boolean {
    const { principal, remote, process, messagesMax: starts, bytesMax: bytes, waitMs } = request
    const { context, memberSet, wants } = this.#port
    const prefetch = this.#mayPrefetch ? (request.prefetch ?? 0) : 0
    if (prefetch > 0) needFeatureLevel(context, FEATURE_LEVEL_HTTP_PREFETCH, 'prefetching over HTTP', nowMs)
    const messages = Math.max(starts, Math.min(starts + prefetch, TAKE_MESSAGES_MAX))
    // The worker no longer listens to its earlier request, which must get no message.
    const earlier = request.key === undefined ? undefined : this.#byKey.get(request.key)
    if (earlier !== undefined && this.#withdraw(earlier, nowMs)) earlier.then(NOTHING_TAKEN)
    const receive = (part: TakenPart) => {
      if (waiting.parts.push(part) === 1) waiting.searchUntilMs = context.delivery.nowMs + TAKE_GATHER_MS
      this.#due.add(waiting)
    }
    const origin = { user: principal.user ?? '', remote, process }
    const httpWorker = new HttpWorker(origin, nowMs, {
      messages,
      starts,
      bytes,
      kinds: request.kinds?.slice(),
      takes: wants,
      mayPrefetch: (offset) => this.#mayPrefetchMessage(offset),
      receive,
    })
    httpWorker.connection.identity = principal.identity
    const [untilMs, searchUntilMs] = [nowMs + waitMs, nowMs + TAKE_SEARCH_MS]
    const waiting: Waiting = {
      request,
      httpWorker,
      parts: [],
      messagesMax: messages,
      sinceMs: nowMs,
      untilMs,
      searchUntilMs,
      then,
    }
    this.#waiting.add(waiting)
    if (request.key !== undefined) this.#byKey.set(request.key, waiting)
    this.#deadlines.set(waiting, untilMs)
    memberSet.add(httpWorker)
    return () => this.#withdraw(waiting, context.delivery.nowMs)
  }

  /** Answers the requests that have messages or have waited long enough. Called after each round of dispatches. */
  check(nowMs: number): void {
    const port = this.#port
    if (nowMs >= this.#forgetMs) this.#forgetRead()
    for (let due = this.#deadlines.takeDue(nowMs); due !== undefined; due = this.#deadlines.takeDue(nowMs))
      this.#due.add(due)
    for (const waiting of this.#due) {
      const { httpWorker, untilMs, searchUntilMs } = waiting
      const mayGetMore = httpWorker.isReady && nowMs < searchUntilMs && port.isSearching(nowMs)
      if (httpWorker.heldCount === 0 && nowMs < untilMs) {
        // The group has requeued the messages.
        this.#due.delete(waiting)
        this.#deadlines.set(waiting, untilMs)
      } else if (
        mayGetMore ||
        (httpWorker.heldCount > 0 && (port.isChanging() || port.messages().progress.isRecordFull))
      )
        this.#deadlines.set(waiting, nowMs + TAKE_POLL_MS)
      else this.#answer(waiting, nowMs)
    }
  }

  /** Called when the group has another position. It has requeued the messages of its members. */
  handleMoved(): void {
    for (const waiting of this.#waiting) this.#beginAgain(waiting)
  }

  /** Requeues the messages that a request has gathered. The request goes on waiting. */
  empty(member: Member, nowMs: number): void {
    this.#port.messages().release(this.#port.memberSet.releaseAll(member), nowMs)
    for (const waiting of this.#due) if (waiting.httpWorker === member) this.#beginAgain(waiting)
  }

  /** Ends the requests whose users may no longer work in the group. */
  dismiss(nowMs: number): void {
    for (const waiting of this.#waiting) this.#isRefused(waiting, nowMs)
  }

  /** Ends all requests with an error. */
  fail(error: GomqError, nowMs: number): void {
    for (const waiting of this.#waiting) {
      this.#withdraw(waiting, nowMs)
      waiting.then(error)
    }
  }

  get #mayPrefetch(): boolean {
    return this.#port.mayPrefetch() && allowsFeatureLevel(this.#port.context, FEATURE_LEVEL_HTTP_PREFETCH)
  }

  /**
   * The start of a prefetched message is stored late, or never if its worker dies. So it must not be the last start
   * that the settings allow, nor that of a message which may have killed a worker before. A message that has come back
   * in another way would lose its due time if it were returned.
   */
  #mayPrefetchMessage(offset: number): boolean {
    const { attempts, suspects } = this.#port.messages()
    if (!this.#port.mayPrefetch() || attempts.endsInLetter(offset)) return false
    return suspects.hintOf(offset) === undefined && !suspects.isAtLastStart(offset)
  }

  #beginAgain({ httpWorker, request, parts, messagesMax }: Waiting): void {
    parts.length = 0
    httpWorker.creditMessages = messagesMax
    httpWorker.creditBytes = request.bytesMax
    this.#port.memberSet.update(httpWorker)
  }

  #answer(waiting: Waiting, nowMs: number): void {
    if (this.#isRefused(waiting, nowMs)) return
    const { request, httpWorker, parts, sinceMs, then } = waiting
    const leaseMs = request.leaseMs ?? this.#port.settings().ackTimeoutMs
    // A worker must have time to report a start before the lease ends.
    const permitMs = Math.min(START_PERMIT_MS, leaseMs / 3)
    const terms = {
      leaseMs,
      startWithinMs: Math.floor(nowMs - sinceMs + permitMs),
      mayPrefetch: this.#mayPrefetch,
    }
    this.#remove(waiting, nowMs)
    if (httpWorker.heldCount === 0) return then({ ...NOTHING_TAKEN, ...terms })
    const { tenants } = this.#port.settings()
    const dispatches = parts.map(({ dispatchId }) => dispatchId)
    const answer = (messages: Taken['messages']) => then({ parts, messages, tenants, ...terms })
    this.#leases.grant(httpWorker, dispatches, { graceMs: request.graceMs, key: request.key, leaseMs }, nowMs, answer)
    this.#port.wake()
  }

  /** Ends the request if its user has lost the permission to the group while it waited. */
  #isRefused(waiting: Waiting, nowMs: number): boolean {
    const error = refusalToWork(waiting.request.principal, { name: this.#port.name, settings: this.#port.settings() })
    if (error === undefined) return false
    this.#withdraw(waiting, nowMs)
    waiting.then(error)
    return true
  }

  #withdraw(waiting: Waiting, nowMs: number): boolean {
    if (!this.#waiting.has(waiting)) return false
    this.#remove(waiting, nowMs)
    this.#port.messages().release(this.#port.memberSet.releaseAll(waiting.httpWorker), nowMs)
    this.#port.wake()
    return true
  }

  #remove(waiting: Waiting, nowMs: number): void {
    this.#waiting.delete(waiting)
    if (waiting.request.key !== undefined) this.#byKey.delete(waiting.request.key)
    this.#due.delete(waiting)
    this.#deadlines.delete(waiting)
    this.#port.memberSet.delete(waiting.httpWorker)
    waiting.httpWorker.close()
    // The worker will ask again soon, and the same messages should not be read for each request.
    this.#forgetMs = nowMs + TAKE_BUFFER_KEPT_MS
    this.#port.handleLeft(waiting.httpWorker, nowMs)
  }

  #forgetRead(): void {
    this.#forgetMs = Number.POSITIVE_INFINITY
    if (this.#port.memberSet.members.size > 0) return
    this.#port.messages().ready.readAnew()
    // This has also dropped a pending read for dead letters.
    this.#port.wake()
  }
}

/** Why the user may not work in the group; undefined if it may. */
export function refusalToWork(principal: Principal, group: GuardedGroup): GomqError | undefined {
  try {
    return void checkWorksIn(principal, group)
  } catch (error) {
    if (error instanceof GomqError) return error
    throw error
  }
}
