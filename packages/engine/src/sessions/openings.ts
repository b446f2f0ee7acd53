import { SESSIONS_OPENED_AT_ONCE } from '../limits.js'

/**
 * Limits the number of sessions that are opened at the same time to {@link SESSIONS_OPENED_AT_ONCE}. The others wait in
 * order.
 */
export class Openings {
  readonly #waiting: ((onOpened: () => void) => void)[] = []
  #underWay = 0
  #isAdmitting = false

  /**
   * Calls `open` now or later. The session counts as being opened until `open` calls `onOpened`, which it must do once.
   */
  run(open: (onOpened: () => void) => void): void {
    this.#waiting.push(open)
    this.#admit()
  }

  /** This is a loop, because with recursion thousands of waiting sessions could overflow the stack. */
  #admit(): void {
    if (this.#isAdmitting) return
    this.#isAdmitting = true
    try {
      while (this.#underWay < SESSIONS_OPENED_AT_ONCE && this.#waiting.length > 0) {
        this.#underWay++
        this.#waiting.shift()!(() => {
          this.#underWay--
          this.#admit()
        })
      }
    } finally {
      this.#isAdmitting = false
    }
  }
}
