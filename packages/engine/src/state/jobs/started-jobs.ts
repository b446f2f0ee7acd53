import { UsageByUser } from '../usage-by-user.js'

/** The memory that open jobs which have started take beside their rows, by queue and kind. Committed state. */
export class StartedJobs {
  /** The "users" are the kinds. A queue without such memory has no entry. */
  readonly byQueue: Map<string, UsageByUser> = new Map()
  /** Of all queues. */
  bytes = 0

  /** Negative bytes give back what was added before. */
  add(group: string, kind: string, bytes: number): void {
    const own = this.byQueue.get(group) ?? new UsageByUser()
    own.add(kind, 0, bytes)
    this.bytes += bytes
    if (own.extraBytes === 0) this.byQueue.delete(group)
    else this.byQueue.set(group, own)
  }
}
