/** The loops of a worker. Each runs one call of the handler at a time, so their number is the worker's concurrency. */
export class WorkerLoops {
  #wanted: number
  /** The loops that run, by their numbers. Each has a token. */
  readonly #numbers = new Map<number, object>()
  /** The tokens of the loops whose end is awaited, also of those that retire. */
  readonly #awaited = new Set<object>()
  /** Starts a loop; undefined: the loops have not started, or have ended. */
  #start: ((loop: number) => void) | undefined

  constructor(wanted: number) {
    this.#wanted = wanted
  }

  get wanted(): number {
    return this.#wanted
  }

  /** More loops start at once. Surplus ones end when they ask {@link retires}. */
  set wanted(count: number) {
    this.#wanted = count
    for (let loop = 0; this.#start !== undefined && this.#numbers.size < this.#wanted; loop++)
      if (!this.#numbers.has(loop)) this.#start(loop)
  }

  /**
   * Starts the loops. Settles when all have ended, or one has thrown.
   * @param work  gets the lowest number that no running loop has
   */
  run(work: (loop: number) => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      const finish = (token: object) => {
        this.#awaited.delete(token)
        if (this.#awaited.size > 0) return
        this.#start = undefined
        resolve()
      }
      this.#start = (loop) => {
        const token = {}
        this.#numbers.set(loop, token)
        this.#awaited.add(token)
        work(loop).then(() => finish(token), reject)
      }
      this.wanted = this.#wanted
    })
  }

  /** Starts a loop in place of one that hangs. If that one ever continues, it must end at once. */
  replace(loop: number): void {
    this.#awaited.delete(this.#numbers.get(loop)!)
    this.#start?.(loop)
  }

  /** Whether there are too many loops. If so, this one no longer counts, and must end without calling the handler. */
  retires(loop: number): boolean {
    return this.#numbers.size > this.#wanted && this.#numbers.delete(loop)
  }
}
