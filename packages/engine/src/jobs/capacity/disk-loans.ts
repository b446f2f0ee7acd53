import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { Hold } from '../../job-table/job-port.js'
import type { DiskCredit } from '../../log/disk-reserve.js'
import type { Job } from '../../state/jobs/job.js'
import type { Timed } from '../../time/timed.js'
import { DiskAllowance, OVERDRAWN } from './disk-allowance.js'
import type { LoanBook } from './loan-book.js'

/** Milliseconds in which a new leader learns whether its own disk is full, or that of a follower which it needs. */
const UNSURE_MS = 2_000

/** Milliseconds for which jobs are held back although they could free the disk. Other work may free it meanwhile. */
const PATIENCE_MS = 30_000

/** A kind goes on through so many refusals for each plain job, and through at most so many in a row. */
const [REFUSALS_PER_PLAIN_JOB, REFUSALS_MAX] = [4, 32]

/** The place of a job in its flow. A branch has children, and frees their results when it ends. */
type Role = Extract<Hold, `disk/${string}`>

/** What the jobs of a kind have shown during this shortage. */
type Fact =
  /** One with this role has returned a result beyond the allowance. */
  | Role
  /** One has written output beyond the allowance. */
  | 'output'
  /** They die of refusals, one after another. */
  | 'deaths'
  /** Enough of them have run from start to end without output or a refusal. Others like them may free the disk. */
  | 'plain'
  /** The held-back jobs are large enough to free the disk, and later ones may be plain. */
  | 'large'

/** The facts that end when there is an allowance again. */
const OVERDRAWING: readonly Fact[] = ['disk/branches', 'disk/leaves', 'output']

/**
 * Lends the reserve of a full disk to the results and the output of jobs, and holds back the kinds that have taken too
 * much (docs/decisions/0114).
 *
 * All jobs share an _allowance_. Beyond it, a running job finishes out of an _overdraft_, and jobs like it wait until
 * there is an allowance again. Only running jobs can free a disk that their own backlog has filled, so a kind that may
 * free the disk goes on while its output is refused. `ResultLoans` decides about results.
 */
export class DiskLoans implements Timed {
  readonly allowance: DiskAllowance
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #book: LoanBook
  /** By group and kind. */
  readonly #facts = new Map<string, Map<string, Set<Fact>>>()
  /** By the facts of a kind with plain jobs: the refusals that it may still have. */
  readonly #refusalsLeft = new WeakMap<Set<Fact>, number>()
  /** When this leader began to refuse publishes; undefined: it does not. */
  #sinceMs: number | undefined
  /** See {@link DiskCredit.missingBytes}. */
  #missingBytes = Number.POSITIVE_INFINITY
  /** What the messages of the held-back jobs take in the log. */
  #heldBytes = 0
  /** Until then results wait for space, and new ones must not take it. */
  #resultsWaitUntilMs = 0
  /** In a shortage, when held-back jobs get a try. Before one, when the loans of earlier leaders end. */
  nextDeadlineMs: number | undefined

  constructor(context: EngineContext, groups: GroupPort, book: LoanBook) {
    this.#context = context
    this.#groups = groups
    this.#book = book
    this.allowance = new DiskAllowance(book)
  }

  /** Called when this broker becomes the leader. */
  start(nowMs: number): void {
    for (const [[, group, kind, fact], amount] of this.#book.stored('disk')) {
      if (group === OVERDRAWN[1]) this.allowance.restore(amount)
      else this.#factsOf(group, kind).add(fact as Fact)
      if (this.#sinceMs === undefined) this.nextDeadlineMs = nowMs + UNSURE_MS
    }
  }

  handleTick(nowMs: number): void {
    if (nowMs < (this.nextDeadlineMs ?? Number.POSITIVE_INFINITY)) return
    if (this.#sinceMs === undefined) return this.#endShortage()
    this.nextDeadlineMs = nowMs + PATIENCE_MS
    if (this.#heldBytes < this.#missingBytes) return
    for (const [group, kinds] of this.#facts)
      for (const [kind, facts] of kinds) if (facts.has('output')) this.#note(group, kind, 'large')
    // The next death stops its kind again, so each try costs only the jobs that run at one time.
    this.#forgive(['deaths'])
  }

  /** Called when jobs are held back with their whole kind. @param bytes  of their messages in the log */
  handleHeld(bytes: number): void {
    this.#heldBytes += bytes
    this.#tryLater()
  }

  /** Called after each check of a full disk, and with undefined when publishes are accepted. */
  handleCredit(credit: DiskCredit | undefined, spareBytes: number): void {
    if (credit === undefined) return this.#sinceMs === undefined ? undefined : this.#endShortage()
    if (this.#sinceMs === undefined) {
      this.#sinceMs = this.#context.delivery.nowMs
      this.nextDeadlineMs = undefined
      this.#tryLater()
    }
    this.#missingBytes = credit.missingBytes ?? Number.POSITIVE_INFINITY
    this.allowance.handleCredit(credit, spareBytes)
    if (credit.allowanceBytes > 0 && this.#context.delivery.nowMs >= this.#resultsWaitUntilMs)
      this.#forgive(OVERDRAWING)
  }

  /** False if the group holds back no job. */
  holdsBack(group: string): boolean {
    return this.#facts.size > 0 && this.#facts.has(group)
  }

  /** Why a job must wait; undefined: it may start. */
  holdOf(job: Job): Hold | undefined {
    const [{ group }, kind] = [job.attributes, this.#kindOf(job)]
    if (!this.holdsBack(group)) return undefined
    if (this.isInForce(group, kind, 'disk')) return 'disk'
    const role = roleOf(job)
    return this.isInForce(group, kind, role) ? role : undefined
  }

  /** Whether these jobs of a kind wait. */
  isInForce(group: string, kind: string, hold: 'disk' | Role): boolean {
    const facts = this.#facts.get(group)?.get(kind)
    if (facts === undefined || hold !== 'disk') return facts?.has(hold as Role) === true
    return !facts.has('plain') && (facts.has('deaths') || (facts.has('output') && !facts.has('large')))
  }

  /** Whether a running job may write these bytes. They are counted. */
  lendToOutput(job: Job, bytes: number): boolean {
    if (this.#sinceMs === undefined || this.allowance.take(bytes)) return true
    this.#noteRefusal(job, 'output')
    // Nothing would end the overdraft of a kind that goes on.
    return this.holdOf(job) === 'disk' && this.allowance.overdraw(bytes)
  }

  /** Holds back the jobs like one whose result exceeds the allowance. @param waits  whether it does not fit at all */
  holdLike(job: Job, waits = false): void {
    this.#note(job.attributes.group, this.#kindOf(job), roleOf(job))
    if (waits) this.#resultsWaitUntilMs = this.#context.delivery.nowMs + UNSURE_MS
    if (this.#sinceMs === undefined) this.nextDeadlineMs = this.#resultsWaitUntilMs
  }

  /** Called when a job is done, before its run is stored as ended. @param startedMs  by this leader's knowledge */
  handleDone(job: Job, startedMs: number): void {
    if (this.#sinceMs === undefined) return
    const { runs, outputs } = this.#context.jobs
    // A job that began earlier may have had its capacity then.
    if (Math.min(startedMs, runs.of(job.rowId)?.startedMs ?? startedMs) < this.#sinceMs || outputs.of(job.rowId)) return
    const [{ group }, kind] = [job.attributes, this.#kindOf(job)]
    const facts = this.#factsOf(group, kind)
    const left = Math.max(0, this.#refusalsLeft.get(facts) ?? 0)
    this.#refusalsLeft.set(facts, Math.min(left + REFUSALS_PER_PLAIN_JOB, REFUSALS_MAX))
    this.#note(group, kind, 'plain')
  }

  /** Called when a refusal has used up the last attempt of a job, and no job was done since the refusal before. */
  handleDiedOfRefusal(job: Job): void {
    if (this.#sinceMs !== undefined) this.#noteRefusal(job, 'deaths')
  }

  #tryLater(): void {
    if (this.#heldBytes > 0) this.nextDeadlineMs ??= this.#context.delivery.nowMs + PATIENCE_MS
  }

  #noteRefusal(job: Job, fact: 'output' | 'deaths'): void {
    const [{ group }, kind] = [job.attributes, this.#kindOf(job)]
    const facts = this.#factsOf(group, kind)
    const left = (this.#refusalsLeft.get(facts) ?? REFUSALS_PER_PLAIN_JOB) - 1
    this.#note(group, kind, fact)
    if (facts.has('plain')) this.#refusalsLeft.set(facts, left)
    if (left <= 0) this.#note(group, kind, 'plain', false)
  }

  #note(group: string, kind: string, fact: Fact, isTrue = true): void {
    const facts = this.#factsOf(group, kind)
    if (facts.has(fact) === isTrue) return
    facts[isTrue ? 'add' : 'delete'](fact)
    this.#book.set(['disk', group, kind, fact], Number(isTrue))
    this.#groups.of(group).reviewDiskHolds()
  }

  #endShortage(): void {
    this.#sinceMs = this.nextDeadlineMs = undefined
    this.#heldBytes = 0
    this.allowance.handleDiskSpace()
    this.#forgive([...OVERDRAWING, 'deaths', 'plain', 'large'])
  }

  #forgive(which: readonly Fact[]): void {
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
    return this.#facts.getOrInsertComputed(group, () => new Map()).getOrInsertComputed(kind, () => new Set())
  }

  #kindOf(job: Job): string {
    return this.#context.state.jobs.sharedAttributes.traitsOf(job.attributes).kind ?? ''
  }
}

function roleOf({ wait }: Job): Role {
  return wait?.after.length ? 'disk/branches' : 'disk/leaves'
}
