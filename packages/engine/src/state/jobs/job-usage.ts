import { invariant } from '@gomq/protocol'
import { bytesOfTexts, UsageByUser } from '../usage-by-user.js'
import type { JobAttributes } from './job.js'

/**
 * Memory for the entries of a name in the indexes, for shared attributes, and for the lists and counters of a group.
 */
const [NAME_BYTES, ATTRIBUTES_BYTES, GROUP_BYTES] = [100, 800, 4_000]

/** Memory that a parent takes for each child, and besides. */
const [CHILD_BYTES, PARENT_BYTES] = [100, 400]

/** Memory that an ended job takes in addition: for its last run, the pin of its result, and its time to go. */
export const ENDED_JOB_BYTES = 115

/** Names what one user has added to one queue or group. These backlogs compete for the capacity of the table. */
export function backlogOf({ group, user }: Pick<JobAttributes, 'group' | 'user'>): string {
  return user === null ? group : `${group}\0${user}`
}

/** The memory that a job takes for its `unique` name and its children. */
export function extraBytesOfJob(name: string | null | undefined, children: number): number {
  const ofName = name == null ? 0 : NAME_BYTES + bytesOfTexts([name])
  return children === 0 ? ofName : ofName + PARENT_BYTES + CHILD_BYTES * children
}

/** The memory of attributes, which jobs share. The leader keeps the tenant and the other parts of the topic, too. */
export function bytesOfAttributes({ group, topic }: Pick<JobAttributes, 'group' | 'topic'>): number {
  return ATTRIBUTES_BYTES + bytesOfTexts([group, topic, topic])
}

/** How many of some jobs each user has added, and their memory. What jobs share counts once. */
export class JobUsage extends UsageByUser {
  /** The same jobs by {@link backlogOf}. */
  readonly backlogs: UsageByUser = new UsageByUser()
  readonly #attributes = new Map<JobAttributes, { count: number; readonly backlog: string }>()

  override clear(): void {
    super.clear()
    this.#attributes.clear()
    this.backlogs.clear()
  }

  /** Counts a job, or with -1 takes it back. */
  change(attributes: JobAttributes, extraBytes: number, by: 1 | -1): void {
    let use = this.#attributes.get(attributes)
    if (use === undefined) this.#attributes.set(attributes, (use = { count: 0, backlog: backlogOf(attributes) }))
    // The count before the first job, or before the last one leaves.
    const edge = by === 1 ? 0 : 1
    let bytes = extraBytes
    if (use.count === edge)
      bytes += bytesOfAttributes(attributes) + (this.backlogs.of(use.backlog).count === edge ? GROUP_BYTES : 0)
    use.count += by
    invariant(use.count >= 0, 'only a counted job is taken back')
    if (use.count === 0) this.#attributes.delete(attributes)
    // A product could be -0, which V8 stores as a float.
    const change = by === 1 ? bytes : 0 - bytes
    this.add(attributes.user, by, change)
    this.backlogs.add(use.backlog, by, change)
  }

  /** Adds to the memory of a counted job. */
  grow(attributes: JobAttributes, bytes: number): void {
    this.add(attributes.user, 0, bytes)
    this.backlogs.add(this.backlogOf(attributes), 0, bytes)
  }

  /** Makes no new text for attributes that are counted. */
  backlogOf(attributes: JobAttributes): string {
    return this.#attributes.get(attributes)?.backlog ?? backlogOf(attributes)
  }
}
