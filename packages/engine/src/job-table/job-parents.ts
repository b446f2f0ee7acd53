import type { CommittedState } from '../state/committed-state.js'
import { DOOMED, hasFailed, type Job, type JobWait, NO_DETAIL } from '../state/jobs/job.js'

const NO_JOBS: readonly number[] = []

/** A job that keeps its children. */
interface Parent {
  readonly group: string
  readonly wait: JobWait
  /** Its committed dead and cancelled children; undefined: they do not stop it. */
  readonly failed: Set<number> | undefined
  /** Whether a child was erased, whose row then goes at once. */
  hasErasedChild: boolean
  /** The index of the child that was last seen open. */
  place: number
  /** Set while its message is parked. */
  free: (() => void) | undefined
}

/**
 * Which jobs wait for which, in the leader's memory. A parent keeps its children, so that their results stay. It goes
 * on from the child that was last open, so the work grows with the number of children and no faster.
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

  /** @param hasEnded  whether the end of a job has committed, and it is not being retried */
  constructor(state: CommittedState, hasEnded: (rowId: number) => boolean) {
    this.#state = state
    this.#hasEnded = hasEnded
  }

  /** Number of jobs that a parent keeps. */
  get heldCount(): number {
    return this.#parentsByChild.size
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

  /** Counts in `ending`, by child, the references that {@link release} would end. */
  planRelease(parent: number, ending: Map<number, number>): void {
    const children = this.#parents.get(parent)?.wait.after
    for (const child of children ? new Set(children) : NO_JOBS) ending.set(child, (ending.get(child) ?? 0) + 1)
  }

  /** Does nothing if the parent keeps its children already. */
  register(parent: number, wait: JobWait, group: string): void {
    if (this.#parents.has(parent)) return
    const failed = wait.onChildFailure && new Set(wait.after.filter((child) => hasFailed(this.#state.jobs.get(child))))
    const hasErasedChild = wait.after.some((child) => this.#isErased(child))
    this.#parents.set(parent, { group, wait, failed, hasErasedChild, place: 0, free: undefined })
    if (failed?.size) this.#setHasFailedChild(parent, group, true)
    for (const child of wait.after) {
      const parents = this.#parentsByChild.get(child)
      this.#parentsByChild.set(
        child,
        typeof parents === 'number' ? new Set([parents, parent]) : (parents?.add(parent) ?? parent),
      )
    }
  }

  /** Ends the parent's references, if it has any. @returns the children that no parent keeps now */
  release(parent: number): readonly number[] {
    if (this.#parents.size === 0) return NO_JOBS
    const { group, wait, free } = this.#parents.get(parent) ?? {}
    if (group !== undefined) this.#setHasFailedChild(parent, group, false)
    this.#parents.delete(parent)
    free?.()
    return (wait?.after ?? NO_JOBS).filter((child) => {
      const parents = this.#parentsByChild.get(child)
      const isLast = typeof parents !== 'object' || (parents.delete(parent) && parents.size === 0)
      return isLast && this.#parentsByChild.delete(child)
    })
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

  /** Whether an open job is about to die because of a child. */
  isDoomed(job: Job): boolean {
    return job.detail === DOOMED || this.#hasFatalChild(job)
  }

  /** A parent waits for the children that were already dead when it was retried. */
  #hasFatalChild({ rowId, wait, detail }: Job): boolean {
    if (wait?.onChildFailure !== 'fail') return false
    if (this.hasErasedChild(rowId)) return true
    for (const child of this.#failedChildrenOf(rowId)) if (child.stage !== 'dead' || child.detail > detail) return true
    return false
  }

  hasErasedChild(parent: number): boolean {
    return this.#parents.get(parent)?.hasErasedChild ?? false
  }

  #isErased(child: number): boolean {
    const job = this.#state.jobs.get(child)
    return job === undefined ? this.#state.erasures.has(child) : this.#state.isErased(job)
  }

  /** The child of which a doomed parent dies: a cancelled one, or the last to die. Others may predate its retry. */
  fatalChildOf(parent: number): Job | undefined {
    const newest = this.childLetterOffsetOf(parent)
    const failed = [...this.#failedChildrenOf(parent)]
    return failed.find(({ stage }) => stage !== 'dead') ?? failed.find(({ detail }) => detail === newest)
  }

  /** The offset of the newest dead letter among the children that stop the parent, or {@link NO_DETAIL}. */
  childLetterOffsetOf(parent: number): number {
    let newest = NO_DETAIL
    for (const { stage, detail } of this.#failedChildrenOf(parent))
      if (stage === 'dead') newest = Math.max(newest, detail)
    return newest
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
    const { rowId } = job
    const parent = this.#parents.get(rowId)
    if (parent === undefined || this.isDoomed(job)) return false
    const { after } = parent.wait
    if (this.failedChildOf(rowId) !== undefined) return true
    // It goes round once, because a dead child that it has passed may have been redriven.
    for (let left = after.length; left > 0; left--, parent.place = (parent.place + 1) % after.length)
      if (!hasEnded(after[parent.place]!)) return true
    return false
  }

  /** Lets {@link review} call `free` when a parent that {@link waits} no longer does. */
  park(parent: number, free: () => void): void {
    this.#parents.get(parent)!.free = free
  }

  review(job: Job): void {
    const parent = this.#parents.get(job.rowId)
    if (parent?.free === undefined || this.waits(job)) return
    parent.free()
    parent.free = undefined
  }

  /** Must be called when a step of a job has committed, or its forgetting. @returns the parents to review */
  handleChanged(child: number): Iterable<number> {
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
