import { Cron, CronPattern } from 'croner'
import { FIELDS, refusal } from './refusal.js'
import { checkZone } from './time-zone.js'
import { zoneRules } from './zone-rules.js'

/** With this rule a list of hours counts as fixed times. By default it would not run at an hour that is skipped. */
const SYNTAX = { mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' } as const

/**
 * The next time after `afterMs` at which a cron expression is due in a time zone, in ms since 1970.
 *
 * When daylight saving time begins or ends, the clock skips or repeats some times. An expression whose minute and hour
 * are numbers, lists or ranges still runs once for each time that it names. A skipped time runs at the end of the gap,
 * and a repeated time runs only the first time. An expression with `*` or a step in minute or hour follows the elapsed
 * time instead.
 *
 * @param cron      as a schedule stores it: five fields, six with seconds first, or a name such as `@daily`
 * @param timeZone  an IANA name, such as `Europe/Berlin`
 * @throws GomqError INVALID_ARGUMENT  the expression or the time zone is not valid, or the expression is never due
 */
export function nextRun(cron: string, timeZone: string, afterMs: number): number {
  checkZone(timeZone)
  return runAfter(cron, timeZone, afterMs, cron)
}

/** Like {@link nextRun}, for a valid time zone. @param given  the expression as the user wrote it, for errors */
export function runAfter(cron: string, timeZone: string, afterMs: number, given: string): number {
  const rules = zoneRules(timeZone)
  if (rules === undefined) return firstAfter(parse(cron, timeZone, given), afterMs, given)
  // Times of the zone's clock are written as if they were UTC.
  const onClock = parse(cron, undefined, given)
  const { endsMs, offsetsMs } = rules
  let at = endsMs.findIndex((endMs) => afterMs < endMs)
  if (new CronPattern(cron, undefined, SYNTAX).isFixedTime) {
    // A clock that was set back has already shown later times.
    const shownMs = at === 0 ? Number.NEGATIVE_INFINITY : endsMs[at - 1]! - 1 + offsetsMs[at - 1]!
    const clockMs = firstAfter(onClock, Math.max(afterMs + offsetsMs[at]!, shownMs), given)
    while (clockMs - offsetsMs[at]! >= endsMs[at]!) at++
    return Math.max(clockMs - offsetsMs[at]!, endsMs[at - 1] ?? Number.NEGATIVE_INFINITY)
  }
  for (let fromMs = afterMs; ; fromMs = endsMs[at++]! - 1) {
    const runMs = firstAfter(onClock, fromMs + offsetsMs[at]!, given) - offsetsMs[at]!
    if (runMs < endsMs[at]!) return runMs
  }
}

function firstAfter(job: Cron, afterMs: number, given: string): number {
  // The library works with whole seconds, so a call may return the time that it was given.
  for (let fromMs = afterMs; ; fromMs += 1000) {
    const next = job.nextRun(new Date(fromMs))?.getTime()
    if (next === undefined)
      throw refusal(
        given,
        'names a day that does not exist, such as 30 February; correct the day of month or the month',
      )
    if (next > afterMs) return next
  }
}

/** @param timezone  a zone with the rules of Node.js; undefined: UTC */
function parse(cron: string, timezone: string | undefined, given: string): Cron {
  try {
    return new Cron(cron, { ...SYNTAX, ...(timezone === undefined ? { utcOffset: 0 } : { timezone }), paused: true })
  } catch (error) {
    const { message, field, value } = error as Error & { field?: string; value?: string }
    const name = field === 'day' ? 'day of month' : field === 'dayOfWeek' ? 'day of week' : field
    // The errors of the cron library have no code.
    const advice = /steps cannot be greater/.test(message)
      ? `a step starts again with each round of its field; for a longer interval, give everyMs in place of cron`
      : `correct the ${name ?? 'fields'}`
    // The library numbers the fields in its own way.
    const reason = /illegal characters/.test(message)
      ? `${value?.slice(0, 40)} is no ${name}`
      : message.replace(/^CronPattern: /, '').slice(0, 200)
    throw refusal(given, `is not valid (${reason}); ${advice}. The usual five fields are ${FIELDS}`)
  }
}
