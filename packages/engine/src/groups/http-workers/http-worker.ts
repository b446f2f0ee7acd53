import type { DispatchPacket, JobHolder } from '@gomq/protocol'
import { filterRanges, offsetsOf } from '../../collections/flat-ranges.js'
import { Connection } from '../../connections/connection.js'
import { sessionKeyOf } from '../../state/sessions/session-key.js'
import type { Crash } from '../failures/failure-queue.js'
import { type HeldByStart, Member } from '../members/member.js'
import type { BatchSlice } from '../messages/batch-slice.js'

/** The client id under which people see the workers that take messages over HTTP. */
export const HTTP_WORKER_CLIENT_ID = 'http'

/** No connection has this id, so nothing is ever sent to it. */
const NO_CONNECTION = -1

/** Messages of one batch that an HTTP worker has got. They are never compressed. */
export type TakenPart = Pick<DispatchPacket, 'dispatchId' | 'header' | 'ranges' | 'payload'>

/** Who has sent the request. */
interface HttpWorkerOrigin {
  /** Empty: none. */
  readonly user: string
  readonly remote: string
  readonly process: string | undefined
}

/** What an HTTP worker may get. */
export interface HttpWorkerCredit {
  readonly messages: number
  /** How many of them the worker starts at once. The later ones are prefetched. */
  readonly starts: number
  readonly bytes: number
  readonly kinds: string[] | undefined
  takes(topic: string): boolean
  mayPrefetch(offset: number): boolean
  /** Called with each dispatch. */
  receive(part: TakenPart): void
}

/**
 * One request that takes messages. While it waits, it is a member with credit like any other. Once it is answered it
 * has left the group, and holds its messages until their leases end.
 */
export class HttpWorker extends Member {
  override readonly isRequest: boolean = true
  /** Set when it has leases. @internal */
  delivery: JobHolder | undefined
  /** Set when a lease has lapsed. @internal */
  crash: Crash | undefined
  #credit: HttpWorkerCredit | undefined
  /** For each prefetched message that it holds: when its start was reported; undefined: not yet. */
  readonly #prefetched = new Map<number, number | undefined>()

  /** @param credit  undefined: the request was answered earlier, perhaps by another leader */
  constructor({ user, remote, process }: HttpWorkerOrigin, nowMs: number, credit?: HttpWorkerCredit) {
    const connection = new Connection(NO_CONNECTION, { remote, user: user || undefined }, nowMs)
    connection.clientId = sessionKeyOf(user || null, HTTP_WORKER_CLIENT_ID)
    super(connection, {
      subscriptionId: 0,
      settings: {},
      process,
      kinds: credit?.kinds,
      creditMessages: credit?.messages ?? 0,
      creditBytes: credit?.bytes ?? 0,
    })
    this.servedMs = nowMs
    this.#credit = credit
  }

  override takes(topic: string): boolean {
    return this.#credit?.takes(topic) ?? false
  }

  override separatesSuspects(): boolean {
    return true
  }

  /** @internal */
  override deliveryOf(): JobHolder | undefined {
    return this.delivery
  }

  /** Whether the request has all messages that its worker starts at once, so that further ones are prefetched. */
  get isPrefetching(): boolean {
    return this.#credit !== undefined && this.heldCount >= this.#credit.starts
  }

  /** How many messages of the slice it takes in one dispatch. These are all prefetched, or none is. */
  countIn(slice: BatchSlice, countMax: number): number {
    const { starts, mayPrefetch } = this.#credit!
    return this.isPrefetching ? slice.countWhile(mayPrefetch, countMax) : Math.min(countMax, starts - this.heldCount)
  }

  /** Records that the worker has not reported the start of a message that it holds. */
  handlePrefetched(offset: number): void {
    this.#prefetched.set(offset, undefined)
  }

  handleStarted(offset: number, nowMs: number): void {
    this.#prefetched.set(offset, nowMs)
  }

  override hold(ranges: readonly number[], dispatchId?: number): number {
    if (this.isPrefetching) for (const offset of offsetsOf(ranges)) this.handlePrefetched(offset)
    return super.hold(ranges, dispatchId)
  }

  override release(dispatchId: number, from: number, to: number): number[] {
    const ranges = super.release(dispatchId, from, to)
    if (this.#prefetched.size > 0) for (const offset of offsetsOf(ranges)) this.#prefetched.delete(offset)
    return ranges
  }

  override releaseAll(): number[] {
    this.#prefetched.clear()
    return super.releaseAll()
  }

  override hasStarted(offset: number): boolean {
    return this.#prefetched.has(offset) ? this.#prefetched.get(offset) !== undefined : this.has(offset)
  }

  override get heldByStart(): HeldByStart {
    if (this.#prefetched.size === 0) return super.heldByStart
    const where = (isStarted: boolean) => filterRanges(this.held, (offset) => this.hasStarted(offset) === isStarted)
    return { started: where(true), unstarted: where(false) }
  }

  /** An HTTP worker settles one message at a time. A prefetched one without a report of its start counts 0. */
  override runMsOf([offset]: readonly number[], nowMs: number): number | undefined {
    return this.#prefetched.has(offset!) ? nowMs - (this.#prefetched.get(offset!) ?? nowMs) : undefined
  }

  receive(part: TakenPart): void {
    this.#credit?.receive(part)
  }

  /** Frees the request and the bytes of its messages, because a lease may last for a day. */
  close(): void {
    this.#credit = undefined
  }
}
