import type { BrokerLog } from './broker-log.js'

/** Number of lines with the same message that are logged in one period. Further lines are only counted. */
const LINES_MAX = 50
const PERIOD_MS = 10_000

/** The lines with one message in the current period. */
interface Period {
  readonly sinceMs: number
  lines: number
  leftOut: number
}

/**
 * A rate-limited log for events that clients cause, so that clients cannot fill the log. Surplus lines with the same
 * message are dropped. The last line before the gap announces the gap. The first line after it has the number of
 * dropped lines in `leftOut`.
 *
 * @param nowMs  clock for durations
 */
export function pacedLog(log: BrokerLog, nowMs: () => number): BrokerLog {
  // Messages are fixed texts, so this map stays small.
  const periods = new Map<string, Period>()
  const paced = (write: (fields: object, message: string) => void) => (fields: object, message: string) => {
    let period = periods.get(message)
    let leftOut = 0
    if (period === undefined || nowMs() - period.sinceMs >= PERIOD_MS) {
      leftOut = period?.leftOut ?? 0
      period = { sinceMs: nowMs(), lines: 0, leftOut: 0 }
      periods.set(message, period)
    }
    if (period.lines === LINES_MAX) {
      period.leftOut++
      return
    }
    period.lines++
    const isLast = period.lines === LINES_MAX
    write(
      {
        ...fields,
        ...(leftOut > 0 && { leftOut }),
        ...(isLast && { next: `lines like this are left out for up to ${PERIOD_MS / 1000} s` }),
      },
      message,
    )
  }
  return {
    debug: paced((fields, message) => log.debug(fields, message)),
    info: paced((fields, message) => log.info(fields, message)),
    warn: paced((fields, message) => log.warn(fields, message)),
    error: paced((fields, message) => log.error(fields, message)),
  }
}
