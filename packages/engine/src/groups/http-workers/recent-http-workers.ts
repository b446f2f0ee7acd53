import { HTTP_WORKER_KINDS_MAX, HTTP_WORKER_STAYS_MS } from '../../limits.js'
import type { Member } from '../members/member.js'

/** The workers over HTTP that are probably between two requests. */
export class RecentHttpWorkers {
  #leftMs = Number.NEGATIVE_INFINITY
  /** When a worker with each kind has last left, the oldest first. Undefined stands for all kinds. */
  readonly #byKind = new Map<string | undefined, number>()

  /** Called when a request to take messages or a lease has ended. */
  handleLeft({ kinds }: Member, nowMs: number): void {
    this.#leftMs = nowMs
    for (const kind of kinds ?? [undefined]) {
      this.#byKind.delete(kind)
      this.#byKind.set(kind, nowMs)
      if (this.#byKind.size > HTTP_WORKER_KINDS_MAX) this.#byKind.delete(this.#byKind.keys().next().value)
    }
  }

  hasAny(nowMs: number): boolean {
    return nowMs - this.#leftMs < HTTP_WORKER_STAYS_MS
  }

  hasKind(kind: string, nowMs: number): boolean {
    return [kind, undefined].some(
      (each) => nowMs - (this.#byKind.get(each) ?? Number.NEGATIVE_INFINITY) < HTTP_WORKER_STAYS_MS,
    )
  }
}
