/** How long the oldest unacknowledged message of a durable subscription has waited on connections that have ended. */
export interface UnackedWait {
  readonly offset: number
  readonly ms: number
}

/** The facts of a subscription that its wait depends on. */
interface Waiting {
  readonly earlierWait: UnackedWait | undefined
  readonly unacked: { readonly min: number | undefined }
  readonly resumeAt: number
  readonly attachedMs: number
}

/** The wait on earlier connections; 0 once that message is acknowledged. */
export function earlierWaitMsOf({ earlierWait, unacked }: Waiting): number {
  return earlierWait !== undefined && earlierWait.offset === unacked.min ? earlierWait.ms : 0
}

/** The wait that an ending subscription hands on. A connection counts only if the message has waited all through it. */
export function waitAtEnd(subscription: Waiting, nowMs: number): UnackedWait | undefined {
  const { unacked, resumeAt, attachedMs } = subscription
  const offset = unacked.min ?? resumeAt
  return offset < resumeAt ? { offset, ms: earlierWaitMsOf(subscription) + nowMs - attachedMs } : undefined
}
