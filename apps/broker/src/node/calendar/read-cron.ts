import type { CronTimes } from '@gomq/engine'
import { shown } from '@gomq/protocol'
import { plainCron } from './cron-dialects.js'
import { runAfter } from './next-run.js'
import { refusal } from './refusal.js'
import { checkUnambiguous, checkZone } from './time-zone.js'

/**
 * Checks the expression and the time zone that a user has given, and returns them as a schedule stores them. See
 * `ReadCron` of the engine for the arguments.
 *
 *     readCron('CRON_TZ=Europe/Berlin 0 0/15 * * * ?', null, false)   // 0-59/15 * * * * in Europe/Berlin
 *
 * @throws GomqError INVALID_ARGUMENT  says what is wrong, and what to write
 */
export function readCron(given: string, givenZone: string | null, isZoneKept: boolean): CronTimes {
  const text = unquoted(given.replace(/\s+/g, ' ').replace(/ ?, ?/g, ','))
  const [, prefix, rest = text] = /^(?:CRON_)?TZ=(\S*) ?(.*)$/i.exec(text) ?? []
  const ownZone = prefix === undefined ? null : unquoted(prefix)
  if (ownZone !== null && givenZone !== null && ownZone.toLowerCase() !== givenZone.toLowerCase())
    throw refusal(given, `has the time zone ${shown(ownZone)}, but timeZone is ${shown(givenZone)}; give only one`)
  const timeZone = givenZone ?? ownZone ?? 'UTC'
  if (givenZone === null || !isZoneKept) checkUnambiguous(timeZone)
  checkZone(timeZone)
  const cron = plainCron(rest, given)
  runAfter(cron, timeZone, 0, given)
  return { cron, timeZone }
}

function unquoted(text: string): string {
  return text
    .trim()
    .replace(/^(["'`])(.*)\1$/, '$2')
    .trim()
}
