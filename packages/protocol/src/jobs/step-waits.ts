import type { WaitingStep } from '../packets/suspension.js'

/** A call or a sleep that is not stored yet. */
export interface NewWait<Job extends object> {
  readonly name: string
  /** A job that exists is its id. */
  readonly children: readonly (Job | string)[]
  /** Is stored with a call, which neither returns its result nor fails with it. */
  readonly notice?: Job | undefined
  readonly delay: number | null
}

/** The parts of the suspension for these calls and sleeps. The ids of `added` must follow those of `after`. */
export function termsOfWaits<Job extends object>(
  waits: readonly NewWait<Job>[],
): { after: string[]; steps: WaitingStep[]; added: Job[] } {
  const all = waits.flatMap(({ children }) => children)
  const after = all.filter((child) => typeof child === 'string')
  const added = [...all, ...waits.map(({ notice }) => notice)].filter(
    (child): child is Job => typeof child === 'object',
  )
  let [nextKnown, nextAdded] = [0, after.length]
  const steps = waits.map(({ name, children, delay }) => ({
    name,
    children: children.map((child) => (typeof child === 'string' ? nextKnown++ : nextAdded++)),
    delay,
  }))
  return { after, steps, added }
}
