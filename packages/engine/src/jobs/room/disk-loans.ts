import type { JobResult } from '@gomq/protocol/internal'
import type { EngineContext } from '../../engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { Hold } from '../../groups/job-port.js'
import { type DiskCredit, isSmallResult } from '../../log/disk-reserve.js'
import type { Job } from '../../state/jobs/job.js'
import type { Timed } from '../../time/timed.js'
import type { LoanBook } from './loan-book.js'

/** So much of the overdraft counts as allowance, and at most a quarter of it. Other files may have left no other. */
const ALLOWANCE_BYTES_MIN = 2 * 1024 * 1024

/** Milliseconds in which a new leader learns whether its own disk is full, or that of a follower which it needs. */
const UNSURE_MS = 2_000

const NO_RESULT = {
  value: null,
  code: 'DISK_FULL',
  error: "the broker's disk was nearly full when the job ended; free space there, and add the job again",
}

/** What the jobs of a kind have shown during this shortage. */
type Fact =
  /** One has returned a result that must be kept, beyond the allowance. */
  | 'results'
  /** One has written output beyond the allowance. */
  | 'output'
  /** They die of refusals, one after another. */
  | 'deaths'
  /** One has run from start to end without output or a fatal refusal. Others like it may free the disk. */
  | 'plain'

/**
 * Lends the reserve of a full disk to the results and the output of jobs, and holds back the kinds that have taken too
 * much (docs/decisions/0114).
 *
 * All jobs share an _allowance_. Beyond it, a running job finishes out of an _overdraft_, and jobs like it wait until
 * there is an allowance again. Only running jobs can free a disk that their own backlog has filled. So, by default, a
 * result that no parent needs is dropped instead, and a kind with plain jobs goes on while its writes are refused.
 */
export class DiskLoans implements Timed {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #book: LoanBook
  /** By group and kind. */
  readonly #facts = new Map<string, Map<string, Set<Fact>>>()
  /** When this leader began to refuse publishes; undefined: it does not. */
  #sinceMs: number | undefined
  /** What the last check of the disk has found, less what was taken since. */
  #allowanceBytes = 0
  #overdraftBytes = 0
  /** Since a check last found an allowance. */
  #overdrawnBytes = 0
  /** For results that may be dropped. It is not renewed, or they would take all the space that their jobs free. */
  #droppableBytes = 0
  /** When the loans of earlier leaders end; undefined: there are none, or this leader has found the disk full. */
  nextDeadlineMs: number | undefined

  constructor(context: EngineContext, groups: GroupPort, book: LoanBook) {
    this.#context = context
    this.#groups = groups
    this.#book = book
  }

  /** Called when this broker becomes the leader. */
  start(nowMs: number): void {
    for (const [[, group, kind, fact], amount] of this.#book.stored('disk'))
      if (fact === 'overdrawn') this.#overdrawnBytes = amount
      else this.#factsOf(group, kind).add(fact as Fact)
    if (this.#sinceMs === undefined && this.#facts.size + this.#overdrawnBytes > 0)
      this.nextDeadlineMs = nowMs + UNSURE_MS
  }

  handleTick(nowMs: number): void {
    if (nowMs >= (this.nextDeadlineMs ?? Number.POSITIVE_INFINITY)) this.#endShortage()
  }

  /** Called after each check of a full disk, and with undefined when publishes are accepted. */
  handleCredit(credit: DiskCredit | undefined): void {
    if (credit === undefined) return this.#sinceMs === undefined ? undefined : this.#endShortage()
    this.nextDeadlineMs = undefined
    this.#allowanceBytes = credit.allowanceBytes
    this.#overdraftBytes = credit.overdraftBytes
    if (this.#sinceMs === undefined) this.#droppableBytes = credit.allowanceBytes + this.#allowanceBytesMin
    this.#sinceMs ??= this.#context.delivery.nowMs
    if (credit.allowanceBytes > 0) this.#forgive(['results', 'output'])
  }

  /** False if the group holds back no job. */
  holdsBack(group: string): boolean {
    return this.#facts.size > 0 && this.#facts.has(group)
  }

  /** Which jobs of a kind wait; undefined: none. */
  holdOf(group: string, kind: string): Extract<Hold, `disk${string}`> | undefined {
    const facts = this.#facts.get(group)?.get(kind)
    if (facts === undefined) return undefined
    const needsSpace = facts.has('output') || facts.has('deaths')
    if (this.#holdsAll ? needsSpace || facts.has('results') : needsSpace && !facts.has('plain')) return 'disk'
    return facts.has('results') ? 'diskForChildren' : undefined
  }

  /** Whether a running job may write these bytes. They are counted. */
  lendToOutput(job: Job, bytes: number): boolean {
    if (this.#sinceMs === undefined || this.#takeAllowance(bytes)) return true
    this.#note(job, 'output')
    // Nothing would end the overdraft of a kind that goes on.
    return this.holdOf(job.kind.group, this.#kindOf(job)) === 'disk' && this.#overdraw(bytes, this.#overdraftBytes)
  }

  /** The result, whose bytes are counted, or a note for the job's caller that it was not stored. */
  resultToStore(job: Job, result: JobResult): JobResult {
    if (this.#sinceMs === undefined || isSmallResult(result.value)) return result
    return this.#lendToResult(job, result.value!.byteLength) ? result : { ...result, ...NO_RESULT }
  }

  /** Called when a job is done, before its run is stored as ended. @param begunMs  by this leader's knowledge */
  handleDone(job: Job, begunMs: number): void {
    if (this.#sinceMs === undefined) return
    const { runs, outputs } = this.#context.jobs
    // A job that began earlier may have had its room then.
    if (Math.min(begunMs, runs.of(job.key)?.begunMs ?? begunMs) >= this.#sinceMs && !outputs.of(job.key))
      this.#note(job, 'plain')
  }

  /** Called when a refusal has used up the last attempt of a job, and no job was done since the refusal before. */
  handleDiedOfRefusal(job: Job): void {
    if (this.#sinceMs !== undefined) this.#note(job, 'deaths')
  }

  get #holdsAll(): boolean {
    return this.#context.options.holdsJobsForResults === true
  }

  get #allowanceBytesMin(): number {
    return Math.min(ALLOWANCE_BYTES_MIN, this.#overdraftBytes / 4)
  }

  #lendToResult(job: Job, bytes: number): boolean {
    if (!this.#holdsAll && !this.#context.jobs.parents.isHeld(job.key)) {
      const isLent = bytes <= this.#droppableBytes && this.#takeAllowance(bytes)
      if (isLent) this.#droppableBytes -= bytes
      return isLent
    }
    if (this.#takeAllowance(bytes)) return true
    this.#note(job, 'results')
    return this.#overdraw(bytes, this.#overdraftBytes)
  }

  #takeAllowance(bytes: number): boolean {
    if (bytes > this.#allowanceBytes) return this.#overdraw(bytes, this.#allowanceBytesMin)
    this.#allowanceBytes -= bytes
    return true
  }

  #overdraw(bytes: number, bytesMax: number): boolean {
    const fits = this.#overdrawnBytes + bytes <= bytesMax
    if (fits) this.#setOverdrawn(this.#overdrawnBytes + bytes)
    return fits
  }

  #setOverdrawn(bytes: number): void {
    if (bytes !== this.#overdrawnBytes) this.#book.set(['disk', '', '', 'overdrawn'], bytes)
    this.#overdrawnBytes = bytes
  }

  #note(job: Job, fact: Fact): void {
    const [{ group }, kind] = [job.kind, this.#kindOf(job)]
    const [facts, before] = [this.#factsOf(group, kind), this.holdOf(group, kind)]
    if (facts.has(fact)) return
    facts.add(fact)
    this.#book.set(['disk', group, kind, fact], 1)
    if (this.holdOf(group, kind) !== before) this.#groups.of(group).reviewDiskHolds()
  }

  #endShortage(): void {
    this.#sinceMs = this.nextDeadlineMs = undefined
    this.#forgive(['results', 'output', 'deaths', 'plain'])
  }

  #forgive(which: readonly Fact[]): void {
    this.#setOverdrawn(0)
    for (const [group, kinds] of this.#facts) {
      for (const [kind, facts] of kinds) {
        for (const fact of which) if (facts.delete(fact)) this.#book.set(['disk', group, kind, fact], 0)
        if (facts.size === 0) kinds.delete(kind)
      }
      if (kinds.size === 0) this.#facts.delete(group)
      this.#groups.of(group).reviewHeldBack()
    }
  }

  #factsOf(group: string, kind: string): Set<Fact> {
    const kinds = this.#facts.get(group) ?? new Map<string, Set<Fact>>()
    const facts = kinds.get(kind) ?? new Set<Fact>()
    this.#facts.set(group, kinds.set(kind, facts))
    return facts
  }

  #kindOf(job: Job): string {
    return this.#context.state.jobs.kinds.traitsOf(job.kind).kind ?? ''
  }
}
