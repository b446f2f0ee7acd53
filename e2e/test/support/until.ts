import { setTimeout as delay } from 'node:timers/promises'
import { isLong } from './campaign.js'

/** How long a test waits for an event. It is less than the test's own timeout, whose error names no cause. */
export const WAIT_MS: number = isLong ? 3_600_000 : 100_000

/** Waits until the condition holds. `what` names the condition in the timeout error. */
export async function until(what: string, condition: () => Promise<boolean>, withinMs = WAIT_MS): Promise<void> {
  const endMs = Date.now() + withinMs
  while (!(await condition())) {
    if (Date.now() > endMs) throw new Error(`it did not come to pass that ${what}`)
    await delay(50)
  }
}
