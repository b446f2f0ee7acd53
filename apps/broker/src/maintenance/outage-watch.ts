import type { Outage } from '@gomq/cluster'
import type { BrokerLog } from '../broker-log.js'
import { OUTAGE_CHECK_INTERVAL_MS } from '../limits.js'
import { monotonicMsOf, type Scheduler, type Timer } from '../scheduler.js'

/** Options and dependencies of the watch. */
export interface OutageWatchOptions {
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Why no publish can commit now; undefined if publishes can commit. */
  outage(): Outage | undefined
}

/**
 * Logs the reasons and the end of each outage in which publishes wait. An outage that has ended by the next check is
 * not logged, because it was an election or the restart of a broker. Refused publishes are logged by the code that
 * refuses them.
 */
export class OutageWatch {
  readonly #options: OutageWatchOptions
  #timer: Timer | undefined
  #sinceMs: number | undefined
  /** The reasons that were logged for this outage, without their numbers, which may change at every check. */
  readonly #logged = new Set<string>()

  constructor(options: OutageWatchOptions) {
    this.#options = options
  }

  start(): void {
    this.#timer = this.#options.scheduler.schedule(OUTAGE_CHECK_INTERVAL_MS, () => {
      this.#check()
      this.start()
    })
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #check(): void {
    const { scheduler, brokerLog, outage } = this.#options
    const now = outage()
    const nowMs = monotonicMsOf(scheduler)
    if (now?.publishes !== 'waiting') {
      if (this.#logged.size > 0)
        brokerLog.info(
          { lastedMs: Math.round(nowMs - this.#sinceMs!) },
          'publishes are stored again: the outage is over',
        )
      this.#sinceMs = undefined
      this.#logged.clear()
    } else if (this.#sinceMs === undefined) this.#sinceMs = nowMs
    else {
      const kind = now.reason.replace(/\d+/g, '')
      if (this.#logged.has(kind)) return
      this.#logged.add(kind)
      brokerLog.error({ reason: now.reason }, 'no publish is stored: publishers wait until the outage is over')
    }
  }
}
