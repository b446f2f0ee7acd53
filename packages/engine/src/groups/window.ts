import { GROUP_OPEN_RANGES_MAX, GROUP_WAITING_MAX } from '../limits.js'

/** Share of the window that must be free before new messages are dispatched again. */
const FREE_SHARE = 1 / 4

/** Number of ranges from which the keys of a group get backlogs, so that parked messages do not fill the window. */
export const CROWDED_RANGES: number = (1 - FREE_SHARE) * GROUP_OPEN_RANGES_MAX

/** Limits the unfinished messages of a group. When the window is full, no new messages are dispatched. */
export class Window {
  readonly #openRangesMax: number
  #isFull = false

  constructor(openRangesMax: number = GROUP_OPEN_RANGES_MAX) {
    this.#openRangesMax = openRangesMax
  }

  get isFull(): boolean {
    return this.#isFull
  }

  /**
   * @param openRanges  number of separate ranges of unfinished messages
   * @param waiting     number of messages that wait for a retry
   * @param memoryFill  how far these messages fill the group's part of the memory
   * @returns whether {@link isFull} has changed
   */
  update(openRanges: number, waiting: number, memoryFill = 0): boolean {
    const share = this.#isFull ? 1 - FREE_SHARE : 1
    const isFull =
      openRanges >= share * this.#openRangesMax || waiting >= share * GROUP_WAITING_MAX || memoryFill >= share
    const hasChanged = isFull !== this.#isFull
    this.#isFull = isFull
    return hasChanged
  }
}
