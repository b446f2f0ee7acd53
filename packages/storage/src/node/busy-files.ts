import { sleep } from '@gomq/protocol/node'

/** First and longest pause between two attempts. */
const PAUSE_MS_MIN = 10
const PAUSE_MS_MAX = 500
/**
 * How long to wait for the other program. A virus scanner has a file open for milliseconds, a backup for as long as it
 * copies the file.
 */
const PATIENCE_MS = 10_000

/**
 * Retries `call` while it fails because another program has the file open, for 10 s at most. Other errors are thrown at
 * once.
 *
 * @param refusals  error codes that mean "in use"
 */
export async function untilFree<T>(refusals: readonly string[], call: () => Promise<T>): Promise<T> {
  for (let waitedMs = 0, pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs)) {
    try {
      return await call()
    } catch (error) {
      if (waitedMs >= PATIENCE_MS || !refusals.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    }
    await sleep(pauseMs)
    waitedMs += pauseMs
  }
}
