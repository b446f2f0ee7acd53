import type { HandoutPacket, JobHolder } from '@gomq/protocol'
import { Connection } from '../../connections/connection.js'
import { sessionKeyOf } from '../../state/sessions/session-key.js'
import type { Crash } from '../failures/failure-queue.js'
import { Member } from '../members/member.js'

/** The client id under which people see the workers that take messages over HTTP. */
export const HTTP_WORKER_CLIENT_ID = 'http'

/** No connection has this id, so nothing is ever sent to it. */
const NO_CONNECTION = -1

/** Messages of one batch that an HTTP worker has got. They are never compressed. */
export type TakenPart = Pick<HandoutPacket, 'handout' | 'header' | 'ranges' | 'payload'>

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
  readonly bytes: number
  readonly kinds: string[] | undefined
  takes(topic: string): boolean
  /** Called with each handout. */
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

  receive(part: TakenPart): void {
    this.#credit?.receive(part)
  }

  /** Frees the request and the bytes of its messages, because a lease may last for a day. */
  close(): void {
    this.#credit = undefined
  }
}
