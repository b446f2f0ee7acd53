import type { Broker } from '@gomq/broker'
import { Caller } from '../clients/caller.js'
import { messageBatch } from '../clients/message-batch.js'
import type { Delivered, Report } from '../history.js'
import { EVERY_MS } from './calendar.js'
import { dueMsOf, isRun } from './run-name.js'

const NAME = 'beat'
const SETTINGS = { cron: '* * * * *', missed: 'all' } as const
const anywhere = () => undefined

/**
 * Simulates the processes of a deployment, each of which sets the same schedule when it starts. Each run of the
 * schedule must be published once, whatever happens to the brokers, because the schedule catches up on missed runs.
 */
export class Deployment extends Caller {
  /** When the broker first confirmed the schedule. */
  #madeMs: number | undefined
  /** When `stop` was called. The schedule is paused soon afterwards. */
  #stoppedMs: number | undefined
  #isPaused = false

  /** Whether the schedule is paused, so that no more runs follow. */
  get isIdle(): boolean {
    return this.#isPaused
  }

  override stop(): void {
    this.#stoppedMs = this.world.clock.nowMs()
  }

  /** Checks the stored runs against the calendar. */
  check(stored: readonly Delivered[], report: Report): void {
    const times = stored.filter(({ value }) => isRun(value)).map(({ value }) => dueMsOf(value))
    for (const [i, time] of times.entries())
      if (i > 0 && time !== times[i - 1]! + EVERY_MS)
        report('each run comes once', `after that of ${times[i - 1]} comes that of ${time}`)
    const last = times.at(-1) ?? 0
    if (this.#madeMs !== undefined && last < this.#stoppedMs! - 2 * EVERY_MS)
      report('schedules go on', `made by ${this.#madeMs}, stopped at ${this.#stoppedMs}, and the last run is ${last}`)
  }

  protected pauseMs(): number {
    return 20 + this.random.below(600)
  }

  protected call(broker: Broker): void {
    const isLast = this.#stoppedMs !== undefined
    const message = messageBatch(this.world, 'runs', ['run'])
    const asked = broker.command(({ schedules }, nowMs) =>
      isLast && this.#madeMs !== undefined
        ? schedules.pause(NAME, anywhere, nowMs)
        : schedules.put({ name: NAME, settings: SETTINGS, message }, undefined, anywhere, nowMs),
    )
    this.watch(
      broker,
      asked,
      () => {
        this.#madeMs ??= this.world.clock.nowMs()
        if (isLast) this.#isPaused = true
        else this.callLater()
      },
      () => this.callLater(),
    )
  }
}
