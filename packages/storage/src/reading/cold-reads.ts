/**
 * Limits how many reads from disk run at the same time; further ones wait in a queue. Can also block all reads while
 * files are being replaced.
 */
export class ColdReads {
  readonly #atOnce: number
  #running = 0
  /** The numbers of the operations that are at the disk, oldest first. */
  readonly #unfinished = new Set<number>()
  #started = 0
  readonly #waiting: (() => void)[] = []
  /** Called when the last running read has ended. Set while {@link alone} waits or runs. */
  #onIdle: (() => void) | undefined
  readonly #beforeChange: (() => void) | undefined

  /**
   * @param atOnce  how many reads may run at the same time, at least 1
   * @param beforeChange  called before the work of each {@link alone}
   */
  constructor(atOnce: number, beforeChange?: () => void) {
    this.#atOnce = atOnce
    this.#beforeChange = beforeChange
  }

  /** Whether {@link run} would start a read at once. @internal */
  get hasFreeSlot(): boolean {
    return this.#onIdle === undefined && this.#running < this.#atOnce
  }

  /** How many watched operations have started, and how many of them came before the oldest unfinished one. */
  get progress(): { readonly asked: number; readonly done: number } {
    const [done = this.#started] = this.#unfinished
    return { asked: this.#started, done }
  }

  /** Counts a single operation on a file in {@link progress}. One read may need many. @internal */
  watch(operation: Promise<unknown>): void {
    const number = this.#started++
    this.#unfinished.add(number)
    const handleEnded = () => this.#unfinished.delete(number)
    operation.then(handleEnded, handleEnded)
  }

  /** Runs `read` when there is a free slot. Reads start in the order of the calls. */
  async run<T>(read: () => Promise<T>): Promise<T> {
    if (this.hasFreeSlot) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await read()
    } finally {
      this.#running--
      this.#admit()
    }
  }

  /**
   * Runs `work` while no read runs; new reads wait until it has ended. The caller must not call this again before the
   * promise settles.
   */
  async alone<T>(work: () => Promise<T>): Promise<T> {
    await new Promise<void>((resolve) => {
      this.#onIdle = resolve
      if (this.#running === 0) resolve()
    })
    try {
      this.#beforeChange?.()
      return await work()
    } finally {
      this.#onIdle = undefined
      this.#admit()
    }
  }

  /**
   * Starts waiting reads. Each slot is counted as taken before its read wakes up, so that a new read cannot take it in
   * between.
   */
  #admit(): void {
    if (this.#onIdle !== undefined) {
      if (this.#running === 0) this.#onIdle()
      return
    }
    while (this.#running < this.#atOnce && this.#waiting.length > 0) {
      this.#running++
      this.#waiting.shift()!()
    }
  }
}
