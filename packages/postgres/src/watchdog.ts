import { GomqError } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node/internal'

/** How long the relay waits for the database, in ms. */
const SILENCE_MS_MAX = 15_000

/** Runs a step that does not wait for the database, and whose time does not count. */
export type Excused = <T>(step: () => Promise<T>) => Promise<T>

/**
 * Gives up on work that waits too long for the database. A connection that has died silently would hold it for ever,
 * because the libraries have no timeout by default.
 *
 * @throws GomqError TIMEOUT
 */
export function watched<T>(work: (excused: Excused) => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const giveUp = () => reject(new GomqError('TIMEOUT', `the database gave no answer within ${SILENCE_MS_MAX} ms`))
    let timer = setTimeout(giveUp, SILENCE_MS_MAX)
    const excused: Excused = (step) => {
      clearTimeout(timer)
      return step().finally(() => {
        timer = setTimeout(giveUp, SILENCE_MS_MAX)
      })
    }
    work(excused)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer))
  })
}
