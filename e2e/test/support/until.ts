import { setTimeout as delay } from 'node:timers/promises'

/** Waits until the condition holds. `what` names the condition in the timeout error. */
export async function until(what: string, condition: () => Promise<boolean>, withinMs = 120_000): Promise<void> {
  const endMs = Date.now() + withinMs
  while (!(await condition())) {
    if (Date.now() > endMs) throw new Error(`it did not come to pass that ${what}`)
    await delay(50)
  }
}
