import { CANCEL_REASONS, GomqError } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort, MessagesOfGroup } from '../../groups/group-port.js'
import { failureIn } from '../../job-table/job-results.js'
import { READ_BYTES_MAX } from '../../limits.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { FailedAttempt } from '../../state/groups/failed-attempts.js'
import { cancelReasonOf, NO_DETAIL } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { JobError } from './job-filter.js'
import { decodedAt, type Find, type RecordReads } from './record-reads.js'

/** The last error of a job. Null: it has none, or that part is not known. */
interface LastError {
  readonly error: string | null
  readonly code: string | null
  readonly causes: string | null
}

/** Where the last error of a job is at one moment. */
export interface ErrorSources {
  /** What is known without the log. */
  readonly known: LastError
  /** The records that {@link find} needs. */
  readonly offsets: readonly number[]
  /** Undefined: a record was not read. */
  find(find: Find): LastError | GomqError | undefined
}

const NO_ERROR: LastError = { error: null, code: null, causes: null }

/**
 * The only reader of a job's errors. They are stored in three places, of which the later ones count more: the list of
 * the group's latest errors, which is in memory; the job's own record of each failed attempt; and its dead letter.
 */
export class JobErrors {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #reads: RecordReads

  constructor(context: EngineContext, groups: GroupPort, reads: RecordReads) {
    this.#groups = groups
    this.#context = context
    this.#reads = reads
  }

  /**
   * Undefined: the job has no error in its state.
   * @param wantsCauses  may cost a read, because a group leaves the causes out of its list if many jobs fail at once
   */
  sourcesOf(job: JobRow, wantsCauses = false): ErrorSources | undefined {
    const { rowId, offset, state, attempt, attributes } = job
    if (state === 'cancelled') {
      const known = { ...NO_ERROR, error: CANCEL_REASONS[cancelReasonOf(job)] }
      return { known, offsets: [], find: () => known }
    }
    const failures = state === 'inWork' ? attempt - 1 : state === 'dead' || state === 'retrying' ? attempt : 0
    if (failures <= 0 && state !== 'dead') return undefined
    const recent = failures > 0 ? recentFailuresOf(this.#context.state, attributes.group, offset).at(-1) : undefined
    const isKnown = failures <= 0 || (recent?.attempt === failures && !recent.isRedriven)
    const needsOwn = !isKnown || (wantsCauses && state !== 'dead')
    const ownAt = (needsOwn ? this.#context.state.jobs.failuresOf(rowId).at(-1) : undefined) ?? NO_DETAIL
    const letterAt = state === 'dead' ? job.detail : NO_DETAIL
    const offsets = [ownAt, letterAt].filter((at) => at !== NO_DETAIL)
    const find = (found: Find) => {
      if (offsets.some((at) => found(at) === undefined)) return undefined
      const own = decodedAt(ownAt, found, failureIn)
      const last = lastErrorOf(isKnown ? recent : (own ?? recent), [recent, own])
      return letterAt === NO_DETAIL ? last : withLetter(last, this.#groups.of(attributes.group), letterAt, found)
    }
    return { known: lastErrorOf(recent, [recent]), offsets, find }
  }

  /** @param then  gets by row id the error of each of these jobs that has one, unless it is done */
  lastOf(rowIds: readonly number[], then: (errors: ReadonlyMap<number, JobError>) => void): void {
    const errors = new Map<number, JobError>()
    const all = rowIds.flatMap((rowId) => {
      const job = this.#context.jobs.committed(rowId)
      const sources = job && this.sourcesOf(job, true)
      return sources === undefined ? [] : { rowId, topic: job!.attributes.topic, sources }
    })
    const take = ({ rowId, topic, sources }: (typeof all)[number], find: Find) => {
      const found = sources.find(find)
      if (found === undefined) return false
      const { error, causes } = found instanceof GomqError ? sources.known : found
      if (error !== null) errors.set(rowId, [error, causes, topic])
      return true
    }
    const read = (left: typeof all, count: number) => {
      if (left.length === 0) return then(errors)
      const offsets = left.slice(0, count).flatMap(({ sources }) => sources.offsets)
      this.#reads.read(offsets, count > 1 ? READ_BYTES_MAX : Number.POSITIVE_INFINITY, (find) => {
        const unread = left.filter((job, i) => i >= count || !take(job, find))
        // A job may need two records that are far apart.
        read(unread, unread.length < left.length ? unread.length : Math.ceil(count / 2))
      })
    }
    read(all, all.length)
  }

  /** The failed attempts of a group's message, the oldest first. A job keeps those that the group has forgotten. */
  failuresOf(group: string, offset: number, then: (failed: FailedAttempt[]) => void): void {
    const { jobs } = this.#context.state
    const offsets = jobs.failuresOf(jobs.ofMessage(group, offset)?.rowId ?? -1)
    this.#reads.read(offsets, Number.POSITIVE_INFINITY, (find) => {
      const all = [
        ...recentFailuresOf(this.#context.state, group, offset),
        ...offsets.flatMap((at) => decodedAt(at, find, failureIn) ?? []),
      ]
      const distinct = new Map(all.map((each) => [`${each.atMs} ${each.attempt}`, each]))
      then([...distinct.values()].sort((a, b) => a.atMs - b.atMs || a.attempt - b.attempt))
    })
  }
}

/** The failed attempts of a message that its group still has in memory, the oldest first. */
export function recentFailuresOf({ groups }: CommittedState, group: string, offset: number): FailedAttempt[] {
  return (groups.get(group)?.failed.of(offset) ?? []).filter(({ isCancelled }) => !isCancelled)
}

/** @param copies  may have the causes of the same error */
function lastErrorOf(failed: FailedAttempt | undefined, copies: readonly (FailedAttempt | undefined)[]): LastError {
  if (failed === undefined) return NO_ERROR
  const { error, details } = failed
  const causes = copies.find((each) => each?.error === error && each.details?.causes)?.details?.causes
  return { error, code: details?.code ?? null, causes: causes ?? null }
}

function withLetter(last: LastError, group: MessagesOfGroup, offset: number, find: Find): LastError | GomqError {
  const stored = find(offset)
  if (stored instanceof GomqError) return stored
  const inLetter = decodedAt(offset, find, (letter) => group.errorIn(letter))
  return inLetter === undefined || (inLetter.isForgotten && last.error !== null) ? last : inLetter
}
