import { LISTED_JOBS_MAX, type Packet, PacketType } from '@gomq/protocol'

/** Keeps the next attempt of a job from starting, so that a `job.update` can follow the outcome. */
export interface HoldRequest {
  readonly group: string
  readonly member: number
  readonly dispatchId: number
  readonly id: string
  readonly holdMs: number
}

/** What {@link HoldRequests} needs from its session. */
interface HoldRequestsPort {
  nextRequestId(): number
  send(packet: Packet): void
}

/** Sends holds with their outcomes, many in one packet. The answers do not matter: a job goes back without a hold. */
export class HoldRequests {
  readonly #port: HoldRequestsPort
  readonly #lasting = new Set<HoldRequest>()
  #started: HoldRequest[] = []
  #ended: HoldRequest[] = []

  constructor(port: HoldRequestsPort) {
    this.#port = port
  }

  /** @returns what ends the hold with the next {@link flush} */
  add(hold: HoldRequest): () => void {
    this.#lasting.add(hold)
    this.#started.push(hold)
    return () => void (this.#lasting.delete(hold) && this.#ended.push(hold))
  }

  /** Must be called before any JOIN, after which the broker would dispatch the held jobs. */
  handleConnected(): void {
    this.#started = [...this.#lasting]
    this.flush()
  }

  /** Must be called before outcomes are sent. */
  flush(): void {
    if (this.#started.length > 0) this.#send('hold', this.#started.splice(0))
    if (this.#ended.length > 0) this.#send('unhold', this.#ended.splice(0))
  }

  #send(action: 'hold' | 'unhold', holds: readonly HoldRequest[]): void {
    const port = this.#port
    for (let from = 0, to = 1; from < holds.length; from = to++) {
      const { group, member, dispatchId, id, holdMs } = holds[from]!
      while (to - from < LISTED_JOBS_MAX && holds[to]?.member === member && holds[to]!.holdMs === holdMs) to++
      port.send({
        type: PacketType.QUEUEREQ,
        requestId: port.nextRequestId(),
        action,
        group,
        id,
        selection: null,
        settings: null,
        holder: { member, dispatchId },
        holdMs,
        otherJobs: holds.slice(from + 1, to),
      })
    }
  }
}
