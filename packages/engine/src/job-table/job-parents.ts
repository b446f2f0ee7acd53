import type { CommittedState } from '../state/committed-state.js'
import { DOOMED, DROPPED_CHILDREN, hasFailed, type Job, type JobWait, needsChildren } from '../state/jobs/job.js'
import type { JobRow } from '../state/jobs/job-transition.js'

const NO_JOBS: readonly number[] = []

/** A job that keeps its children. */
interface Parent {
  readonly group: string
  readonly wait: JobWait
  /** Its committed dead and cancelled children; undefined: they do not stop it. */
  readonly failed: Set<number> | undefined
  /** Whether a child was erased, whose row then goes at once. */
  hasErasedChild: boolean
  /** Whether its death has committed. */
  isDead: boolean
  isStalled: boolean
  /** The index of the child that was last seen open. */
  place: number
  /** Set while its message is parked. */
  free: (() => void) | undefined
}

/**
 * Which jobs wait for which, in the leader's memory. A parent keeps its children, so that their results stay. It goes
 * on from the child that was last open, so the work grows with the number of children and no faster.
 *
 * A parent whose child has failed _will fail_, and is _doomed_ once its other children have ended or are stalled.
 */
export class JobParents {
  /** The jobs in the records `flowEnded` that have not committed. */
  readonly soonEnding: Set<number> = new Set()
  readonly #state: CommittedState
  readonly #hasEnded: (rowId: number) => boolean
  readonly #parents = new Map<number, Parent>()
  /** By child, the parents that keep it. Most have one, which needs no set. */
  readonly #parentsByChild = new Map<number, number | Set<number>>()
  /** By group, the parents that have a child in `failed`. */
  readonly #withFailedChild = new Map<string, Set<number>>()
  readonly #handleStalled: (rowId: number, isStalled: boolean) => void
  /** The lengths of `after` of all parents that are not dead. */
  #openReferences = 0

  /**
   * @param hasEnded  whether the end of a job has committed, and it is not being retried
   * @param handleStalled  called when {@link isStalled} has changed
   */
  constructor(
    state: CommittedState,
    hasEnded: (rowId: number) => boolean,
    handleStalled: (rowId: number, isStalled: boolean) => void,
  ) {
    this.#handleStalled = handleStalled
    this.#state = state
    this.#hasEnded = hasEnded
  }

  /** Number of jobs that a parent keeps. */
  get heldCount(): number {
    return this.#parentsByChild.size
  }

  /** Upper bound for the number of jobs that an open parent keeps. */
  get neededCount(): number {
    return Math.min(this.heldCount, this.#openReferences)
  }

  /** @param ending  references that do not count, see {@link planRelease} */
  isHeld(child: number, ending?: ReadonlyMap<number, number>): boolean {
    const parents = this.#parentsByChild.get(child)
    return parents !== undefined && (typeof parents === 'number' ? 1 : parents.size) > (ending?.get(child) ?? 0)
  }

  /** Whether the failure of this job stops a parent. */
  canStopParent(child: number): boolean {
    return [...this.parentsOf(child)].some((rowId) => this.#parents.get(rowId)!.failed)
  }

  /** Whether the failure of this job is the death of a parent. */
  canFailParent(child: number): boolean {
    return [...this.parentsOf(child)].some((rowId) => this.#parents.get(rowId)!.wait.onChildFailure === 'fail')
  }

  /** Whether a parent of this job will fail, and still waits for other children. */
  hasFailingParent(child: number): boolean {
    return [...this.parentsOf(child)].some((rowId) => {
      const parent = this.#state.jobs.get(rowId)
      return parent?.stage === 'blocked' && this.willFail(parent) && this.waits(parent)
    })
  }

  /** Counts in `ending`, by child, the references that {@link release} would end. */
  planRelease(parent: number, ending: Map<number, number>): void {
    const children = this.#parents.get(parent)?.wait.after
    for (const child of children ? new Set(children) : NO_JOBS) ending.set(child, (ending.get(child) ?? 0) + 1)
  }

  /** Called first when this broker becomes the leader: groups ask why a parent dies, and no child may be forgotten. */
  restore(): void {
    for (const rowId of this.#state.jobs.parents) {
      const job = this.#state.jobs.get(rowId)!
      if (needsChildren(job)) this.register(rowId, job.wait!, job.attributes.group)
    }
  }

  /** Does nothing if the parent keeps its children already. */
  register(parent: number, wait: JobWait, group: string): void {
    if (this.#parents.has(parent)) return
    const failed = wait.onChildFailure && new Set(wait.after.filter((child) => hasFailed(this.#state.jobs.get(child))))
    const hasErasedChild = wait.after.some((child) => this.#isErased(child))
    const isDead = this.#state.jobs.get(parent)?.stage === 'dead'
    if (!isDead) this.#openReferences += wait.after.length
    const progress = { isStalled: false, place: 0, free: undefined }
    this.#parents.set(parent, { group, wait, failed, hasErasedChild, isDead, ...progress })
    if (failed?.size) this.#setHasFailedChild(parent, group, true)
    for (const child of wait.after) {
      const parents = this.#parentsByChild.get(child)
      this.#parentsByChild.set(
        child,
        typeof parents === 'number' ? new Set([parents, parent]) : (parents?.add(parent) ?? parent),
      )
    }
  }

  /** Ends the parent's references, if it has any. @returns its children */
  release(rowId: number): readonly number[] {
    const parent = this.#parents.size === 0 ? undefined : this.#parents.get(rowId)
    if (parent === undefined) return NO_JOBS
    const { after } = parent.wait
    this.#setHasFailedChild(rowId, parent.group, false)
    this.#parents.delete(rowId)
    if (!parent.isDead) this.#openReferences -= after.length
    parent.free?.()
    for (const child of after) {
      const parents = this.#parentsByChild.get(child)
      const isLast = typeof parents === 'object' ? parents.delete(rowId) && parents.size === 0 : parents === rowId
      if (isLast) this.#parentsByChild.delete(child)
    }
    return after
  }

  /** The parents in a group that a dead or cancelled child may stop, in any state; undefined: there is none. */
  withFailedChild(group: string): ReadonlySet<number> | undefined {
    return this.#withFailedChild.get(group)
  }

  #setHasFailedChild(parent: number, group: string, hasFailedChild: boolean): void {
    const parents = this.#withFailedChild.get(group)
    if (hasFailedChild) this.#withFailedChild.set(group, (parents ?? new Set()).add(parent))
    else if (parents?.delete(parent) && parents.size === 0) this.#withFailedChild.delete(group)
  }

  /** A dead or cancelled child that stops the parent. */
  failedChildOf(parent: number): number | undefined {
    const [child] = this.#failedChildrenOf(parent)
    return child?.rowId
  }

  /** Whether an open job dies because of a child, unless that is retried in time. */
  willFail(job: Job): boolean {
    const { rowId, wait, detail } = job
    if (detail === DOOMED || this.hasDroppedChildren(rowId)) return true
    return wait?.onChildFailure === 'fail' && (this.hasErasedChild(rowId) || this.fatalChildOf(job) !== undefined)
  }

  /** Whether an open job is about to die because of a child. */
  isDoomed(job: Job): boolean {
    return this.willFail(job) && !this.waits(job)
  }

  /** Whether an open job waits, and none of its children goes on without an operator. */
  isStalled(rowId: number): boolean {
    return this.#parents.get(rowId)?.isStalled === true
  }

  hasDroppedChildren(parent: number): boolean {
    return this.#parents.get(parent)?.wait.after.at(-1) === DROPPED_CHILDREN
  }

  hasErasedChild(parent: number): boolean {
    return this.#parents.get(parent)?.hasErasedChild ?? false
  }

  #isErased(child: number): boolean {
    const job = this.#state.jobs.get(child)
    return job === undefined ? this.#state.erasures.has(child) : this.#state.isErased(job)
  }

  /** A failed child that the parent does not wait for, see {@link Job.detail}. */
  fatalChildOf({ rowId, detail }: Job): Job | undefined {
    return this.#failedChildrenOf(rowId).find((child) => child.stage !== 'dead' || child.detail > detail)
  }

  /** Leaves out an erased child, which is about to be forgotten. */
  *#failedChildrenOf(parent: number): Generator<Job> {
    for (const child of this.#parents.get(parent)?.failed ?? NO_JOBS) {
      const job = this.#state.jobs.get(child)
      if (job !== undefined && this.#hasEnded(child) && !this.#state.isErased(job)) yield job
    }
  }

  /**
   * Whether a job must wait for a child. One that {@link isDoomed} goes on, to die.
   * @param hasEnded  by default only a committed end counts
   */
  waits(job: Job, hasEnded: (child: number) => boolean = this.#hasEnded): boolean {
    const parent = this.#parents.get(job.rowId)
    if (parent === undefined || job.detail === DOOMED) return false
    if (this.willFail(job)) return this.#hasMovingChild(parent, hasEnded)
    return this.failedChildOf(job.rowId) !== undefined || hasChild(parent, (child) => !hasEnded(child))
  }

  /** Number of the children that a job waits for: those that have not ended, and failed ones that need a retry. */
  countBlocking(job: Job): number {
    const parent = this.#parents.get(job.rowId)
    const failed = this.willFail(job) ? undefined : parent?.failed
    return new Set(parent?.wait.after.filter((child) => failed?.has(child) || !this.#hasEnded(child))).size
  }

  #hasMovingChild(parent: Parent, hasEnded: (child: number) => boolean): boolean {
    return hasChild(parent, (child) => !hasEnded(child) && !this.isStalled(child))
  }

  /** Lets {@link review} call `free` when a parent that {@link waits} no longer does. */
  park(parent: number, free: () => void): void {
    this.#parents.get(parent)!.free = free
  }

  /** Must be called when an open parent, or one of its children, has changed. @returns the parents to review next */
  review(job: JobRow): Iterable<number> {
    const parent = this.#parents.get(job.rowId)
    if (parent === undefined) return NO_JOBS
    if (parent.free !== undefined && !this.waits(job)) {
      parent.free()
      parent.free = undefined
    }
    const wasStalled = parent.isStalled
    const mayStall = this.#withFailedChild.size > 0 && job.stage !== 'delayed' && job.attempt === 0
    parent.isStalled = mayStall && this.waits(job) && !this.#hasMovingChild(parent, this.#hasEnded)
    if (parent.isStalled === wasStalled) return NO_JOBS
    this.#handleStalled(job.rowId, parent.isStalled)
    return this.parentsOf(job.rowId)
  }

  /** Must be called when a step of a job has committed, or its forgetting. @returns the parents to review */
  handleChanged(child: number): Iterable<number> {
    const own = this.#parents.get(child)
    if (own !== undefined && own.isDead !== (this.#state.jobs.get(child)?.stage === 'dead')) {
      own.isDead = !own.isDead
      this.#openReferences += own.isDead ? -own.wait.after.length : own.wait.after.length
    }
    const rowIds = this.parentsOf(child)
    for (const rowId of rowIds) {
      const parent = this.#parents.get(rowId)!
      parent.failed?.[hasFailed(this.#state.jobs.get(child)) ? 'add' : 'delete'](child)
      if (parent.failed) this.#setHasFailedChild(rowId, parent.group, parent.failed.size > 0)
      parent.hasErasedChild ||= this.#isErased(child)
    }
    return rowIds
  }

  /** The parents that keep a job. */
  parentsOf(child: number): Iterable<number> {
    const parents = this.#parentsByChild.get(child) ?? NO_JOBS
    return typeof parents === 'number' ? [parents] : parents
  }
}

/** It goes round once, because a dead child that it has passed may have been retried. */
function hasChild(parent: Parent, isWanted: (child: number) => boolean): boolean {
  const { after } = parent.wait
  for (let left = after.length; left > 0; left--, parent.place = (parent.place + 1) % after.length)
    if (isWanted(after[parent.place]!)) return true
  return false
}
