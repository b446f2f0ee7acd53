import { invariant } from '@gomq/protocol'
import { bytesOfTexts, Holdings } from '../holdings.js'
import type { JobKind } from './job.js'

/** Memory for the entries of a name in the indexes, for a kind, and for the lists and counters of a group. */
const [NAME_BYTES, KIND_BYTES, GROUP_BYTES] = [100, 800, 4_000]

/** Memory that a parent takes for each child, and besides. */
const [CHILD_BYTES, PARENT_BYTES] = [100, 400]

/** The memory that a job takes for its `unique` name and its children. */
export function extraBytesOfJob(name: string | null | undefined, children: number): number {
  const ofName = name == null ? 0 : NAME_BYTES + bytesOfTexts([name])
  return children === 0 ? ofName : ofName + PARENT_BYTES + CHILD_BYTES * children
}

/** The memory of a kind, which its jobs share. The leader keeps the tenant and the other parts of the topic, too. */
export function bytesOfKind({ group, topic }: Pick<JobKind, 'group' | 'topic'>): number {
  return KIND_BYTES + bytesOfTexts([group, topic, topic])
}

/** How many of some jobs each user has added, and their memory. What jobs share counts once. */
export class JobHoldings extends Holdings {
  /** Number of jobs with each kind. */
  readonly #kinds = new Map<JobKind, number>()
  /** Number of kinds with each group and user. */
  readonly #groups = new Map<string, number>()

  /** @internal */
  override clear(): void {
    super.clear()
    this.#kinds.clear()
    this.#groups.clear()
  }

  /** Counts a job, or with -1 takes it back. */
  change(kind: JobKind, extraBytes: number, by: 1 | -1): void {
    let bytes = extraBytes
    if (isFirstOrLast(this.#kinds, kind, by))
      bytes += bytesOfKind(kind) + (isFirstOrLast(this.#groups, `${kind.group}\0${kind.user}`, by) ? GROUP_BYTES : 0)
    this.add(kind.user, by, by * bytes)
  }
}

/** Changes a count. @returns whether it was 0 before, or is now */
function isFirstOrLast<K>(counts: Map<K, number>, key: K, by: number): boolean {
  const count = (counts.get(key) ?? 0) + by
  invariant(count >= 0, 'only a counted job is taken back')
  if (count === 0) counts.delete(key)
  else counts.set(key, count)
  return count === 0 || count === by
}
