import { GomqError } from '@gomq/protocol'
import { sleep } from '@gomq/protocol/node'
import { isSystemError } from '../file-system.js'

/** First and longest pause between two attempts to open a file. */
const PAUSE_MS_MIN = 20
const PAUSE_MS_MAX = 500
/** Total time that all opens may still wait once the process is stopping: 2 s, as for a full disk. */
const HURRY_MS = 2_000

/** Options of {@link DescriptorWait}. */
export interface DescriptorWaitOptions {
  /**
   * Called with an error when a file must wait for a descriptor, and with undefined when no file waits any more. Must
   * not throw.
   */
  onShortage?(error: GomqError | undefined): void
}

/**
 * Waits when the process (EMFILE) or the machine (ENFILE) has no file descriptor left, until a closing connection frees
 * one. An open that fails in this way changes nothing, so it can be retried.
 */
export class DescriptorWait {
  readonly #options: DescriptorWaitOptions
  #waiting = 0
  #leftMs = Number.POSITIVE_INFINITY

  constructor(options: DescriptorWaitOptions = {}) {
    this.#options = options
  }

  get waiting(): number {
    return this.#waiting
  }

  /**
   * Limits the remaining time of all waits to 2 s in total. Then the system's error is thrown. Calling it again changes
   * nothing.
   */
  hurry(): void {
    this.#leftMs = Math.min(this.#leftMs, HURRY_MS)
  }

  /** Calls `open` until it gets a descriptor. Other errors are thrown at once. */
  async run<T>(open: () => Promise<T>): Promise<T> {
    try {
      return await open()
    } catch (error) {
      if (!isShortage(error)) throw error
      return this.#again(open, error)
    }
  }

  async #again<T>(open: () => Promise<T>, first: unknown): Promise<T> {
    if (++this.#waiting === 1) this.#options.onShortage?.(shortage(first))
    try {
      let error = first
      for (let pauseMs = PAUSE_MS_MIN; this.#leftMs > 0; pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs)) {
        await sleep(pauseMs)
        this.#leftMs -= pauseMs
        try {
          return await open()
        } catch (cause) {
          if (!isShortage(cause)) throw cause
          error = cause
        }
      }
      throw error
    } finally {
      if (--this.#waiting === 0) this.#options.onShortage?.(undefined)
    }
  }
}

function isShortage(error: unknown): boolean {
  return isSystemError(error, 'EMFILE') || isSystemError(error, 'ENFILE')
}

function shortage(cause: unknown): GomqError {
  const [whose, advice] = isSystemError(cause, 'ENFILE')
    ? ['the machine', 'close files of other processes, or raise the sysctl fs.file-max']
    : [
        'this process',
        'close connections, or start the broker with a greater limit (ulimit -n, LimitNOFILE= of systemd)',
      ]
  return new GomqError(
    'UNAVAILABLE',
    `${whose} has as many files and connections open as its limit allows; ${advice}`,
    {
      cause,
    },
  )
}
