import { type GomqError, OffsetRanges } from '@gomq/protocol'

/** Acknowledgements that are sent together and have one outcome. */
export class AckGroup {
  /** The acknowledged offsets. Complete when the group is sent. */
  readonly ranges: OffsetRanges = new OffsetRanges()
  /** Request id of the packet that asks for an answer; 0 until the group is sent. It changes with each connection. */
  requestId = 0
  #outcome: GomqError | null | undefined
  #listeners: ((error: GomqError | null) => void)[] = []

  /** Undefined while the group has no answer, null when the broker has stored it, or else the error. */
  get outcome(): GomqError | null | undefined {
    return this.#outcome
  }

  /**
   * Calls `listener` with the outcome, at once if it is known: null if the broker has stored the group, else the error.
   */
  onSettled(listener: (error: GomqError | null) => void): void {
    if (this.#outcome === undefined) this.#listeners.push(listener)
    else listener(this.#outcome)
  }

  /** Sets the outcome: null when the broker has stored the group. Calling it again does nothing. */
  settle(error: GomqError | null): void {
    if (this.#outcome !== undefined) return
    this.#outcome = error
    const listeners = this.#listeners
    this.#listeners = []
    for (const listener of listeners) listener(error)
  }
}
