import {
  completeGroupSettings,
  differingSetting,
  GROUP_SETTING_NAMES,
  type GroupSettings,
  type GroupSettingsPart,
  queueOf,
  redrivePolicyOf,
  type UnappliedSettings,
  unappliedSettings,
  withCosts,
} from '@gomq/protocol'
import { warnOnce } from '../options/option-rules.js'

interface Answer {
  readonly type: number
  readonly unapplied?: UnappliedSettings[] | null | undefined
}

const OTHER_EVENTS =
  "has another setting events than this program expects, or does not exist yet; give events: true or false to mq.queue in the worker's program, or to queue.set"

/** Warns a program once of each setting in which a queue differs from what the program says. */
export class SettingWarnings {
  /** By group: the settings of a worker that has not joined yet. A job may reach the broker before they apply. */
  readonly #ofWorkers = new Map<string, Readonly<Record<string, unknown>>>()

  /** Called when the program starts a worker of a queue. */
  handleWorker(group: string, own: Readonly<Record<string, unknown>>): void {
    this.#ofWorkers.set(group, own)
  }

  /** Called with the answer to a request that names settings, such as that of `add`. @returns that answer */
  handleAnswer<A extends Answer>(answer: A): A {
    for (const { group, names, pinned } of answer.unapplied ?? [])
      for (const name of names)
        if (pinned?.includes(name))
          warn(
            group,
            `pinned ${name}`,
            `keeps its ${name}, which an operator has pinned; to change it, give pin: true to queue.set, or call queue.unpin`,
          )
        else if (this.#ofWorkers.get(group)?.[name] == null)
          warn(
            group,
            name,
            name === 'events'
              ? OTHER_EVENTS
              : `has another ${name} value, and the one given to mq.queue is ignored, because a producer may not change it; give the setting to the worker's program, or to queue.set`,
          )
    return answer
  }

  /** Called when a worker learns the settings of its queue. @param earlier  those that workers have given before it */
  handleJoined(group: string, own: GroupSettingsPart, inForce: GroupSettings, earlier: readonly string[]): void {
    this.#ofWorkers.delete(group)
    const shown = (name: keyof GroupSettings) => `${name}: ${JSON.stringify(inForce[name] ?? false)}`
    // The broker tells a worker the lower of the two limits.
    const isOfPolicy = (name: keyof GroupSettings) =>
      name === 'maxAttempts' && redrivePolicyOf(group, inForce.labels)?.maxReceiveCount === inForce.maxAttempts
    for (const name of unappliedSettings(inForce, own))
      warn(
        group,
        name,
        isOfPolicy(name) && own.maxAttempts! > inForce.maxAttempts
          ? `has a redrive policy with maxReceiveCount: ${inForce.maxAttempts}, and this worker says maxAttempts: ${own.maxAttempts}; the lower one applies`
          : `has ${shown(name)}, and this worker says ${JSON.stringify(own[name])}; another worker or an operator has set that, and the worker that starts last decides unless the setting is pinned${name === 'rate' || name === 'tenants' ? ', or its rate is too small for the costPerJob that it inherits' : ''}`,
      )
    if (earlier.length === 0) return
    const meant = withCosts(completeGroupSettings(group, own), inForce)
    for (const name of GROUP_SETTING_NAMES)
      if (earlier.includes(name) && !isOfPolicy(name) && differingSetting(inForce, { [name]: meant[name] ?? false }))
        warn(
          group,
          name,
          `keeps ${shown(name)} from an earlier worker, because this one leaves it out; give the setting to mq.queue, or set it with gomqctl queues set`,
        )
  }
}

function warn(group: string, name: string, text: string): void {
  warnOnce(`${name} of ${group}`, `the queue ${JSON.stringify(queueOf(group))} ${text}`)
}
