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
  /** Whether the end of the job has committed, and it is not being retried. */
  hasEnded(rowId: number): boolean
  /** The committed locks of a job whose death has committed; undefined: it is another job, or had none. */
  exclusionOfDead(rowId: number): Exclusion | undefined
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
 *
 * A dead job has its locks again when it is retried, and while one of its descendants _goes on_: that one is open, and
 * needs no operator. `RetryLocks` refuses a retry whose locks are in use.
 */
export class ExclusiveJobs {
  readonly #port: ExclusiveJobsPort
  readonly #locks = new Map<string, Lock>()
  readonly #byJob = new Map<number, { readonly since: number; readonly locks: readonly Lock[] }>()
  /** The dead jobs that keep locks, each with descendants that were last seen to go on. */
  readonly #dead = new Map<number, number[]>()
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
  add({ rowId, attributes: { group }, name }: Job, { since, keyHash }: Exclusion, orderName?: string): void {
    const locks: Lock[] = []
    if (keyHash !== undefined) locks.push(this.#lock(idOfKey(group, keyHash), group, orderName))
    if (name !== undefined) locks.push(this.#lock(idOfName(group, name), group))
    for (const { holders } of locks)
      holders.splice(holders.findLastIndex((holder) => this.#byJob.get(holder)!.since <= since) + 1, 0, rowId)
    this.#byJob.set(rowId, { since, locks })
    if (name !== undefined) for (const job of this.#port.withName(group, name)) this.handleOpened(job)
  }

  /** Like {@link add}, for a new leader. It must know all parents. */
  restore(job: Job, exclusion: Exclusion): void {
    this.add(job, exclusion)
    this.#endIfUnused(job.rowId)
  }

  /** The dead jobs that get their locks back if these jobs go on. */
  regainedWith(rowIds: readonly number[]): number[] {
    return [...this.#withNeeding(rowIds)].filter((rowId) => !this.has(rowId) && this.#port.exclusionOfDead(rowId))
  }

  /** Must be called when a dead job is retried, or a stalled one goes on. */
  handleGoingOn(rowId: number): void {
    for (const keeper of this.regainedWith([rowId])) {
      this.add(this.#port.get(keeper)!, this.#port.exclusionOfDead(keeper)!)
      if (this.#port.hasEnded(keeper)) this.#dead.set(keeper, [rowId])
    }
  }

  /** Must be called when a job has stalled, or when its end or its forgetting has committed. */
  handleStopped(rowId: number): void {
    if (this.has(rowId)) this.#endIfUnused(rowId)
    if (this.#dead.size === 0) return
    for (const ancestor of this.withAncestors([rowId])) if (this.#dead.has(ancestor)) this.#endIfUnused(ancestor)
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
    const locks = this.#byJob.get(rowId)?.locks ?? []
    this.#byJob.delete(rowId)
    this.#dead.delete(rowId)
    for (const lock of locks) {
      lock.holders.splice(lock.holders.indexOf(rowId), 1)
      if (lock.holders.length === 0) this.#end(lock)
      this.#review(lock, lock.holders.at(-1))
    }
  }

  /** Must be called when a job has new children. They may be waiting for a lock of this job, or of an ancestor. */
  handleSuspended(rowId: number): void {
    if (this.isEmpty) return
    for (const holder of this.withAncestors([rowId]))
      for (const lock of this.#byJob.get(holder)?.locks ?? []) this.#review(lock, rowId)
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
    return lock === undefined || this.withAncestors([job.rowId]).has(lock.holders.at(-1)!)
      ? undefined
      : this.#holderOf(lock)
  }

  /** Lets `free` be called when the {@link holderOfName} of this job may have changed. */
  parkForName(job: Job, free: () => void): void {
    this.#nameLockOf(job)!.waiting.push(free)
  }

  /** These jobs, and all that wait for them. */
  withAncestors(rowIds: readonly number[]): ReadonlySet<number> {
    const found = new Set(rowIds)
    for (const each of found) for (const parent of this.#port.parents.parentsOf(each)) found.add(parent)
    return found
  }

  /** Like {@link withAncestors}, without the parents that have just ended and still keep their children. */
  #withNeeding(rowIds: readonly number[]): ReadonlySet<number> {
    const found = new Set(rowIds)
    for (const each of found)
      for (const rowId of this.#port.parents.parentsOf(each)) {
        const parent = this.#port.get(rowId)
        if (parent !== undefined && needsChildren(parent)) found.add(rowId)
      }
    return found
  }

  /** A dead job's flow is searched again only when all descendants of the last search have stopped. */
  #endIfUnused(holder: number): void {
    const { parents, hasEnded } = this.#port
    if (!hasEnded(holder)) return void this.#dead.delete(holder)
    if (this.#port.get(holder)?.stage !== 'dead') return this.delete(holder)
    const goesOn = (rowId: number) => !hasEnded(rowId) && !parents.isStalled(rowId)
    let going = this.#dead.get(holder) ?? []
    // A job leaves the flow when its parent ends, or gets other children.
    const isStillGoing = (rowId: number) => goesOn(rowId) && this.#withNeeding([rowId]).has(holder)
    while (going.length > 0 && !isStillGoing(going.at(-1)!)) going.pop()
    if (going.length === 0) going = Array.from(this.#flowOf(holder), ({ rowId }) => rowId).filter(goesOn)
    if (going.length === 0) this.delete(holder)
    else this.#dead.set(holder, going)
  }

  #holderOf({ holders, group }: Lock): KeyHolder {
    const rowId = holders.at(-1)!
    return {
      rowId: rowId,
      allows: (offset) => this.withAncestors([this.#port.rowIdAt(offset)]).has(rowId),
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

  /** The messages that a job and its descendants have in a queue. */
  #messagesOfFlow(root: number, group: string): number[] {
    const isQueued = ({ stage, attributes }: Job) => stage === 'queued' && attributes.group === group
    return [...this.#flowOf(root)].filter(isQueued).map(({ offset }) => offset)
  }

  /** A job and its descendants, as far as they are open or dead. */
  *#flowOf(root: number): Generator<Job> {
    const flow = new Set([root])
    for (const rowId of flow) {
      const job = this.#port.get(rowId)
      if (job === undefined || !needsChildren(job)) continue
      yield job
      for (const child of job.wait?.after ?? []) flow.add(child)
    }
  }
}

/** Names the locks that a job needs. */
export function idsOfLocks({ attributes: { group }, name }: Job, keyHash: number | undefined): string[] {
  return [
    ...(keyHash === undefined ? [] : [idOfKey(group, keyHash)]),
    ...(name === undefined ? [] : [idOfName(group, name)]),
  ]
}

/** Names the lock of a key. */
export function idOfKey(group: string, keyHash: number): string {
  return `${group}\0key ${keyHash}`
}

/** Names the lock of a `unique` name. */
export function idOfName(group: string, name: string): string {
  return `${group}\0name ${name}`
}
