import { errorMessage, GomqError, type Offset } from '@gomq/protocol'
import { isSystemError } from '../file-system.js'
import type { LogState } from '../log-state.js'
import { remedyOf, type Segment } from '../segment/segment.js'

/** A segment that could not be read. */
export interface Damage {
  readonly segment: Segment
  /** The place of the first damage that was found, and what to do. */
  readonly reason: string
  /** Whether the last repair found that the other brokers have cleaned away what is still damaged. */
  isCleanedElsewhere?: boolean
}

/** Whether the system says that a file's bytes are lost. File systems report their own checksums as EBADMSG. */
export function isUnreadable(error: unknown): boolean {
  return ['EIO', 'EBADMSG', 'ENOENT'].some((code) => isSystemError(error, code))
}

/** What to tell the operator about an error for which {@link isUnreadable} is true. */
export function unreadableReason(path: string, error: unknown): string {
  return `the log is damaged: ${path} cannot be read (${errorMessage(error)}); ${remedyOf(path)}`
}

/** The segments in which a read has found damage, until they are repaired or leave the log. */
export class LogDamage {
  /** Called for each new damage, before the read that has found it fails. */
  onFound: ((damage: Damage) => void) | undefined
  readonly #state: LogState
  #found: readonly Damage[] = []

  constructor(state: LogState) {
    this.#state = state
  }

  /** In the order in which they were found. */
  get all(): readonly Damage[] {
    if (this.#found.length > 0)
      this.#found = this.#found.filter(({ segment }) => this.#state.segments.includes(segment))
    return this.#found
  }

  /** The damage of the segment that has this offset. */
  at(offset: Offset): Damage | undefined {
    return this.all.find(({ segment }) => segment.baseOffset <= offset && offset < segment.endOffset)
  }

  /** Does nothing if the file is known to be damaged, or is not part of the log. */
  add(path: string, reason: string): void {
    const segment = this.#state.segments.find((each) => each.path === path)
    if (segment === undefined || this.#found.some((known) => known.segment === segment)) return
    const damage = { segment, reason }
    this.#found = [...this.#found, damage]
    this.onFound?.(damage)
  }

  /** Notes the error of a read if it shows damage, and throws it again. */
  rethrow({ path }: Segment, error: unknown): never {
    if (error instanceof GomqError && (error.code === 'CORRUPT_BATCH' || error.code === 'CORRUPT_LOG'))
      this.add(path, error.message)
    else if (isUnreadable(error)) this.add(path, unreadableReason(path, error))
    throw error
  }

  handleMended(segment: Segment): void {
    segment.mendings++
    this.#found = this.#found.filter((known) => known.segment !== segment)
  }
}
