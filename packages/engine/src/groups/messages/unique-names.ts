/** What {@link UniqueNames} needs from the group. */
export interface UniqueNamesPort {
  /** The `unique` name of the group's job at this offset; undefined: it has none, or the message is no job. */
  nameAt(offset: number): string | undefined
  /** Gets a message whose name has become free. It must be passed to {@link UniqueNames.admit} again. */
  handleFree(offset: number): void
}

/**
 * Lets one job of each `unique` name be in work. A name has several jobs after a redrive, and while the handler of a
 * cancelled job still runs. The others wait here.
 */
export class UniqueNames {
  readonly #port: UniqueNamesPort
  /** The name of each job in work. It is kept here, because the job may be forgotten before its handler ends. */
  readonly #inWork = new Map<number, string>()
  readonly #counts = new Map<string, number>()
  /** The messages that wait for each name, and the name for which each waits. */
  readonly #waiting = new Map<string, Set<number>>()
  readonly #wanted = new Map<number, string>()

  constructor(port: UniqueNamesPort) {
    this.#port = port
  }

  /** Whether a job with the name of this one is in work. */
  isTaken(offset: number): boolean {
    const name = this.#counts.size === 0 ? undefined : this.#port.nameAt(offset)
    return name !== undefined && this.#counts.has(name)
  }

  /** Starts a message, or lets it wait for its name. @returns whether it is in work */
  admit(offset: number): boolean {
    const name = this.#port.nameAt(offset)
    if (name === undefined) return true
    if (!this.#counts.has(name)) {
      this.#start(offset, name)
      return true
    }
    this.#waiting.set(name, (this.#waiting.get(name) ?? new Set<number>()).add(offset))
    this.#wanted.set(offset, name)
    return false
  }

  /** The message is in work, and was not handed out here. */
  start(offset: number): void {
    const name = this.#port.nameAt(offset)
    if (name !== undefined && !this.#inWork.has(offset)) this.#start(offset, name)
  }

  /** The messages in [from, to) are not in work. They need not have been. */
  stop(from: number, to: number): void {
    if (this.#inWork.size === 0) return
    if (to - from <= this.#inWork.size) for (let offset = from; offset < to; offset++) this.#stop(offset)
    else for (const offset of this.#inWork.keys()) if (offset >= from && offset < to) this.#stop(offset)
  }

  /** Takes out a message that waits for its name. @returns whether it did */
  delete(offset: number): boolean {
    const name = this.#wanted.get(offset)
    if (name !== undefined) this.#waiting.get(name)!.delete(offset)
    return this.#wanted.delete(offset)
  }

  #start(offset: number, name: string): void {
    this.#inWork.set(offset, name)
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1)
  }

  #stop(offset: number): void {
    const name = this.#inWork.get(offset)
    if (name === undefined) return
    this.#inWork.delete(offset)
    const count = this.#counts.get(name)! - 1
    if (count > 0) return void this.#counts.set(name, count)
    this.#counts.delete(name)
    for (const waiting of this.#waiting.get(name) ?? []) {
      this.#wanted.delete(waiting)
      this.#port.handleFree(waiting)
    }
    this.#waiting.delete(name)
  }
}
