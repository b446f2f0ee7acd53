import { Presets, SingleBar } from 'cli-progress'

/** Milliseconds after which the progress is shown. */
const LONG_MS = 1000
const UPDATE_INTERVAL_MS = 100

/** A progress bar on a terminal, shown only if the work takes longer than a second, and removed when it ends. */
export class Progress {
  readonly #stream: NodeJS.WritableStream & { readonly isTTY?: boolean }
  readonly #now: () => number
  readonly #startedMs: number
  #bar: SingleBar | undefined
  #nextMs = 0

  /** @param now  milliseconds of a clock that never goes back */
  constructor(
    stream: NodeJS.WritableStream & { readonly isTTY?: boolean },
    now: () => number = () => performance.now(),
  ) {
    this.#stream = stream
    this.#now = now
    this.#startedMs = now()
  }

  /** Shows the number of finished messages. With `total`, shows `done` as a share of `total` instead, in any unit. */
  update(done: number, total?: number): void {
    if (this.#stream.isTTY !== true) return
    const nowMs = this.#now()
    if (nowMs < this.#nextMs || nowMs - this.#startedMs < LONG_MS) return
    this.#nextMs = nowMs + UPDATE_INTERVAL_MS
    if (this.#bar === undefined) {
      this.#bar = new SingleBar(
        {
          format: total === undefined ? '{value} messages' : '[{bar}] {percentage}%',
          stream: this.#stream,
          hideCursor: true,
          clearOnComplete: true,
          gracefulExit: false,
        },
        Presets.legacy,
      )
      this.#bar.start(total ?? 0, done)
    }
    this.#bar.update(done)
  }

  /** Removes the progress bar. Calling it again does nothing. */
  stop(): void {
    this.#bar?.stop()
    this.#bar = undefined
  }
}

/** Shows the progress that `work` reports, until it ends. */
export async function withProgress<T>(work: (show: (done: number, total: number) => void) => Promise<T>): Promise<T> {
  const progress = new Progress(process.stderr)
  try {
    return await work((done, total) => progress.update(done, total))
  } finally {
    progress.stop()
  }
}
