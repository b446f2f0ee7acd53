import { onAbort } from '../abort.js'
import type { GroupMessage } from '../groups/group-message.js'

interface Check {
  readonly job: GroupMessage
  /** Passes the outcome on; undefined: the schema has not answered. */
  pass: (() => void) | undefined
  stopWatching: (() => void) | undefined
}

/** Keeps the order in which a worker calls its handler, although an async schema may check a later job sooner. */
export class CheckOrder {
  /** The checks that have not been passed on, the earliest first. */
  readonly #line = new Set<Check>()
  /** Number of those whose schema has answered. */
  #waitingCount = 0

  /** Settles as `checking` does, after the earlier checks. A check that outlives its attempt holds up no other. */
  run<T>(job: GroupMessage, checking: Promise<T>): Promise<T> {
    const check: Check = { job, pass: undefined, stopWatching: undefined }
    this.#line.add(check)
    return new Promise((resolve, reject) => {
      checking.then(
        (value) => this.#handleChecked(check, () => resolve(value)),
        (error) => this.#handleChecked(check, () => reject(error)),
      )
    })
  }

  #handleChecked(check: Check, pass: () => void): void {
    check.stopWatching?.()
    check.pass = pass
    if (!this.#line.has(check)) return pass()
    this.#waitingCount++
    this.#advance()
  }

  #advance(): void {
    for (const check of this.#line) {
      if (check.pass === undefined && this.#holdsUp(check)) return
      this.#line.delete(check)
      if (check.pass !== undefined) this.#waitingCount--
      check.pass?.()
    }
  }

  /** A job makes its signal on first use, so only a check that another one waits for is watched. */
  #holdsUp(first: Check): boolean {
    if (this.#waitingCount === 0) return true
    const { signal } = first.job
    if (!signal.aborted) first.stopWatching ??= onAbort(signal, () => this.#advance())
    return !signal.aborted
  }
}
