import { GomqError } from '@gomq/protocol'
import { Cron } from 'croner'

/** The fields of a cron expression in their order, for the error about a wrong number of fields. */
const FIELDS = 'minute, hour, day of month, month, day of week'

/** Largest number of characters of the user's input that an error message quotes. */
const SHOWN_MAX = 80

/**
 * The next time after `afterMs` at which a cron expression is due in a time zone, in ms since 1970.
 *
 * When daylight saving time begins or ends, the clock skips or repeats some times. An expression whose minute and hour
 * are numbers, lists or ranges still runs once for each time that it names. A skipped time runs at the end of the gap,
 * and a repeated time runs only the first time. An expression with `*` or a step in minute or hour follows the elapsed
 * time instead.
 *
 * @param cron      five fields, or a name such as `@daily`
 * @param timeZone  an IANA name, such as `Europe/Berlin`
 * @throws GomqError INVALID_ARGUMENT  the expression or the time zone is not valid, or the expression is never due
 */
export function nextRun(cron: string, timeZone: string, afterMs: number): number {
  checkZone(timeZone)
  const job = parse(cron, timeZone)
  // The library works with whole seconds, so a call may return the time that it was given.
  for (let fromMs = afterMs; ; fromMs += 1000) {
    const next = job.nextRun(new Date(fromMs))?.getTime()
    if (next === undefined)
      throw refusal(cron, 'names a day that does not exist, such as 30 February; correct the day of month or the month')
    if (next > afterMs) return next
  }
}

function parse(cron: string, timeZone: string): Cron {
  if (/^\s*\d{4}-|:/.test(cron))
    throw refusal(
      cron,
      'is a date, not a cron expression; to send one message at a given time, publish it with deliverAt',
    )
  const fields = cron.trim().split(/\s+/)
  if (/^@(every|reboot)$/i.test(fields[0]!))
    throw refusal(cron, 'is not known here; for a fixed interval, give everyMs in place of cron')
  if (!cron.trim().startsWith('@') && fields.length !== 5)
    throw refusal(
      cron,
      `has ${countText(cron.trim() === '' ? 0 : fields.length)}; it needs five: ${FIELDS}${adviceFor(fields)}`,
    )
  try {
    // `fixedTimeRule` makes the library treat a list of hours as fixed times. By default it would not run at an hour
    // that is skipped when daylight saving time begins.
    return new Cron(fields.join(' '), {
      timezone: timeZone,
      mode: '5-part',
      fixedTimeRule: 'no-wildcard',
      paused: true,
    })
  } catch (error) {
    const reason = (error as Error).message.replace(/^CronPattern: /, '')
    throw refusal(cron, `is not valid (${reason}); its fields are ${FIELDS}`)
  }
}

function countText(fields: number): string {
  return fields === 1 ? '1 field' : `${fields} fields`
}

function adviceFor(fields: readonly string[]): string {
  if (/^(hour|dai|week|month|year|annual)ly$/i.test(fields[0]!)) return `, or the name @${fields[0]!.toLowerCase()}`
  if (fields.length !== 6) return ''
  return '. If the first one is seconds, leave it out; for runs within a minute, give everyMs in place of cron'
}

function checkZone(timeZone: string): void {
  try {
    // An offset such as +02:00 is always refused, because only some versions of Node.js accept it.
    if (/^[A-Za-z]/.test(timeZone)) return void new Intl.DateTimeFormat('en', { timeZone })
  } catch {
    // The error is thrown below.
  }
  const end = `/${timeZone.trim().replace(/\s+/g, '_').toLowerCase()}`
  const meant = Intl.supportedValuesOf('timeZone').find((zone) => zone.toLowerCase().endsWith(end))
  throw new GomqError(
    'INVALID_ARGUMENT',
    `the time zone ${shown(timeZone)} is not known; give a name such as ${meant ?? 'Europe/Berlin'}, or UTC`,
  )
}

function refusal(cron: string, reason: string): GomqError {
  return new GomqError('INVALID_ARGUMENT', `the cron expression ${shown(cron)} ${reason}`)
}

function shown(text: string): string {
  return JSON.stringify(text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text)
}
