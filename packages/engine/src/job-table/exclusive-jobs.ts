import { type Job, needsChildren } from '../state/jobs/job.js'
import type { Exclusion } from '../state/jobs/job-suspensions.js'
import { hashOfMessageKey } from '../state/jobs/message-keys.js'
import type { JobParents } from './job-parents.js'
import type { KeyHolder } from './job-port.js'

/** What {@link ExclusiveJobs} needs from the table of jobs. */
interface ExclusiveJobsPort {
  readonly parents: JobParents
  /** With pending changes. */
  get(rowId: number): Job | undefined
  /** The row id of the job whose message is at this offset. */
  rowIdAt(offset: number): number
  /** As in {@link Exclusion}; undefined: the job has no key. */
  keyHashOf(rowId: number): number | undefined
  /** At least the open jobs with this name. */
  withName(group: string, name: string): readonly Job[]
  /** Tells a queue that other messages may use one of its keys now, perhaps these. */
  reviewKey(group: string, orderName: string, offsets: readonly number[]): void
}

/** A key or a `unique` name of one queue. */
interface Lock {
  readonly id: string
  readonly group: string
  /** The row ids of the jobs that keep it. Each later one has borrowed it from the one before. */
  readonly holders: number[]
  /** For a key: the queue's name for it; undefined: the queue has not met it under this leader. */
  orderName: string | undefined
  /** For a name: these free the messages that are parked for it. */
  readonly waiting: (() => void)[]
  /** For a name: the jobs that have had it since it is kept, each with the id of its key's lock. */
  readonly namesakes: Map<number, string>
}

/**
 * The jobs that have suspended with `exclusive`, in the leader's memory. Such a job keeps its key and its `unique` name
 * until it ends. Only the job and its descendants may use them meanwhile, one at a time.
 */
export class ExclusiveJobs {
  readonly #port: ExclusiveJobsPort
  readonly #locks = new Map<string, Lock>()
  readonly #byJob = new Map<number, Lock[]>()
  /** The reverse of all {@link Lock.namesakes}. */
  readonly #namesakes = new Map<string, Set<number>>()

  constructor(port: ExclusiveJobsPort) {
    this.#port = port
  }

  get isEmpty(): boolean {
    return this.#byJob.size === 0
  }

  has(rowId: number): boolean {
    return this.#byJob.has(rowId)
  }

  /**
   * Like {@link add}, for locks that are not stored yet.
   * @param orderName  of the job's key; undefined: it has none
   * @returns the locks as the log stores them
   */
  keep(job: Job, since: number, orderName: string | undefined): Exclusion {
    const exclusion = { since, keyHash: orderName === undefined ? undefined : hashOfMessageKey(orderName) }
    this.add(job, exclusion, orderName)
    return exclusion
  }

  /** Gives a job its locks. It must have none. */
  add({ rowId, attributes: { group }, name }: Job, { keyHash }: Exclusion, orderName?: string): void {
    const locks: Lock[] = []
    if (keyHash !== undefined) locks.push(this.#lock(idOfKey(group, keyHash), group, orderName))
    if (name !== undefined) locks.push(this.#lock(idOfName(group, name), group))
    for (const lock of locks) lock.holders.push(rowId)
    this.#byJob.set(rowId, locks)
    if (name !== undefined) for (const job of this.#port.withName(group, name)) this.handleOpened(job)
  }

  /** Must be called when a job with a name is added or retried. */
  handleOpened(job: Job): void {
    const lock = this.#nameLockOf(job)
    const keyHash = lock && this.#port.keyHashOf(job.rowId)
    if (keyHash === undefined) return
    const id = idOfKey(job.attributes.group, keyHash)
    lock!.namesakes.set(job.rowId, id)
    this.#namesakes.set(id, (this.#namesakes.get(id) ?? new Set<number>()).add(job.rowId))
  }

  /** The jobs that keep a lock, in the order in which they have taken it. */
  holdersOf(id: string): readonly number[] {
    return this.#locks.get(id)?.holders ?? []
  }

  /** The jobs with the key of this lock whose name is kept, so that they may hold up the key. Some may have ended. */
  namesakesWith(id: string): Iterable<number> {
    return this.#namesakes.get(id) ?? []
  }

  /** Ends the locks of a job, if it has any. */
  delete(rowId: number): void {
    const locks = this.#byJob.get(rowId) ?? []
    this.#byJob.delete(rowId)
    for (const lock of locks) {
      lock.holders.splice(lock.holders.indexOf(rowId), 1)
      if (lock.holders.length === 0) this.#end(lock)
      this.#review(lock, lock.holders.at(-1))
    }
  }

  /** Must be called when a job has new children. They may be waiting for a lock of this job, or of an ancestor. */
  handleSuspended(rowId: number): void {
    if (this.isEmpty) return
    for (const holder of this.#withAncestors(rowId))
      for (const lock of this.#byJob.get(holder) ?? []) this.#review(lock, rowId)
  }

  /** Undefined: no job keeps this key of the queue. */
  holderOfKey(group: string, orderName: string): KeyHolder | undefined {
    const lock = this.isEmpty ? undefined : this.#locks.get(idOfKey(group, hashOfMessageKey(orderName)))
    if (lock === undefined) return undefined
    lock.orderName = orderName
    return this.#holderOf(lock)
  }

  /** The job that keeps this job from using its name; undefined: there is none. */
  holderOfName(job: Job): KeyHolder | undefined {
    const lock = this.#nameLockOf(job)
    return lock === undefined || this.#withAncestors(job.rowId).has(lock.holders.at(-1)!)
      ? undefined
      : this.#holderOf(lock)
  }

  /** Lets `free` be called when the {@link holderOfName} of this job may have changed. */
  parkForName(job: Job, free: () => void): void {
    this.#nameLockOf(job)!.waiting.push(free)
  }

  #holderOf({ holders, group }: Lock): KeyHolder {
    const rowId = holders.at(-1)!
    return {
      rowId: rowId,
      allows: (offset) => this.#withAncestors(this.#port.rowIdAt(offset)).has(rowId),
      allowed: () => this.#messagesOfFlow(rowId, group),
    }
  }

  #nameLockOf({ attributes, name }: Job): Lock | undefined {
    return name === undefined || this.isEmpty ? undefined : this.#locks.get(idOfName(attributes.group, name))
  }

  #lock(id: string, group: string, orderName?: string): Lock {
    const lock = this.#locks.get(id) ?? { id, group, holders: [], orderName, waiting: [], namesakes: new Map() }
    lock.orderName ??= orderName
    this.#locks.set(id, lock)
    return lock
  }

  #end({ id, namesakes }: Lock): void {
    this.#locks.delete(id)
    for (const [job, key] of namesakes)
      if (this.#namesakes.get(key)!.delete(job) && this.#namesakes.get(key)!.size === 0) this.#namesakes.delete(key)
  }

  /** @param root  the job whose flow may have got the use of the lock; undefined: the lock has ended */
  #review({ group, orderName, waiting }: Lock, root: number | undefined): void {
    for (const free of waiting.splice(0)) free()
    if (orderName !== undefined)
      this.#port.reviewKey(group, orderName, root === undefined ? [] : this.#messagesOfFlow(root, group))
  }

  #withAncestors(rowId: number): ReadonlySet<number> {
    const found = new Set([rowId])
    for (const each of found) for (const parent of this.#port.parents.parentsOf(each)) found.add(parent)
    return found
  }

  /** The messages that a job and its descendants have in a queue. */
  #messagesOfFlow(root: number, group: string): number[] {
    const flow = new Set([root])
    const offsets: number[] = []
    for (const rowId of flow) {
      const job = this.#port.get(rowId)
      if (job === undefined || !needsChildren(job)) continue
      if (job.stage === 'queued' && job.attributes.group === group) offsets.push(job.offset)
      for (const child of job.wait?.after ?? []) flow.add(child)
    }
    return offsets
  }
}

/** Names the lock of a key. */
export function idOfKey(group: string, keyHash: number): string {
  return `${group}\0key ${keyHash}`
}

/** Names the lock of a `unique` name. */
export function idOfName(group: string, name: string): string {
  return `${group}\0name ${name}`
}
