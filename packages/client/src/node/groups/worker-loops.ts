/** The loops of a worker. Each runs one call of the handler at a time, so their number is the worker's concurrency. */
export class WorkerLoops {
  #wanted: number
  /** The numbers of the loops that run. */
  readonly #numbers = new Set<number>()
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
      let unfinished = 0
      const finish = () => {
        if (--unfinished > 0) return
        this.#start = undefined
        resolve()
      }
      this.#start = (loop) => {
        this.#numbers.add(loop)
        unfinished++
        work(loop).then(finish, reject)
      }
      this.wanted = this.#wanted
    })
  }

  /** Whether there are too many loops. If so, this one no longer counts, and must end without calling the handler. */
  retires(loop: number): boolean {
    return this.#numbers.size > this.#wanted && this.#numbers.delete(loop)
  }
}
