import { GomqError, type Offset } from '@gomq/protocol'
import { corruptAt, type SegmentView } from '../segment/segment.js'

/**
 * The first damaged place that was found in a sealed segment. Plain values, so that they can be sent to another thread.
 */
export interface SegmentDamage {
  readonly file: string
  readonly byte: number
  /** The offset that should begin there. */
  readonly offset: Offset
  /** The error message, which also says what to do. */
  readonly message: string
}

/** CORRUPT_LOG for a damaged sealed segment, with the place of the damage. */
export class DamagedSegmentError extends GomqError {
  readonly segment: SegmentView
  readonly damage: SegmentDamage

  /** @param byte  position in the file where `offset` should begin */
  constructor(
    segment: SegmentView,
    byte: number,
    offset: Offset,
    message: string = corruptAt(segment.path, byte, offset).message,
  ) {
    super('CORRUPT_LOG', message)
    this.segment = segment
    this.damage = { file: segment.path, byte, offset, message }
  }
}

/**
 * Remembers the segments in which damage was found. The cleaner leaves them unchanged, so that a repair or a backup can
 * still use them, and cleans all others. Their content is unknown, so the cleaner must assume that they can contain any
 * record.
 */
export class DamagedSegments {
  readonly #byPath = new Map<string, DamagedSegmentError>()

  /** The damage that was found, in no particular order. */
  get damages(): SegmentDamage[] {
    return [...this.#byPath.values()].map(({ damage }) => damage)
  }

  has({ path }: SegmentView): boolean {
    return this.#byPath.has(path)
  }

  /** Forgets segments that are no longer in the list, or were repaired. Returns whether there were any. */
  keep(segments: readonly SegmentView[]): boolean {
    const known = this.#byPath.size
    for (const [path, { segment }] of this.#byPath)
      if (!segments.some((now) => now.path === path && now.mendings === segment.mendings)) this.#byPath.delete(path)
    return this.#byPath.size < known
  }

  /** Runs `work`. If it finds damage, remembers the segment and returns undefined. */
  async until<T>(work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work()
    } catch (error) {
      if (!(error instanceof DamagedSegmentError)) throw error
      this.#byPath.set(error.segment.path, error)
      return undefined
    }
  }

  /**
   * Runs `work`, and runs it again each time it finds damage in another segment. `work` must skip the segments for
   * which {@link has} is true.
   */
  async despite<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      const known = this.#byPath.size
      const done = await this.until(async () => ({ result: await work() }))
      if (done !== undefined) return done.result
      if (this.#byPath.size === known) throw [...this.#byPath.values()].at(-1)!
    }
  }
}
