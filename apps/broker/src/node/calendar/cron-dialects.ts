import { shown } from '@gomq/protocol'
import { plainField, RANGES, WEEKDAYS } from './cron-field.js'
import { FIELDS, refusal } from './refusal.js'

/** A number in the day of week that stands for a day, and not for a step or for the n-th week. */
const DAY_NUMBER = /(?<![/#\d])\d+/g
const WEEKDAY = new RegExp(WEEKDAYS.join('|'), 'i')
const NICKNAME = /^@?(hourly|daily|midnight|weekly|monthly|yearly|annually)$/i
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** How an expression numbers the days of the week. `unclear`: it could come from schedulers of either kind. */
type Numbering = 'sundayIs0' | 'sundayIs1' | 'unclear'

/**
 * Translates an expression of another scheduler into the form that a schedule stores: five fields, with the second
 * before them unless it is 0. Translating the result again does not change it. Does not check the values.
 *
 *     crontab, Kubernetes   minute hour day month weekday                 Sunday is 0
 *     Spring, NestJS        second minute hour day month weekday          Sunday is 0
 *     Quartz                second minute hour day month weekday [year]   Sunday is 1, day or weekday is ?
 *     AWS                   minute hour day month weekday year            Sunday is 1, day or weekday is ?
 *
 * @param given  the user's whole input, for errors
 * @throws GomqError INVALID_ARGUMENT  it is no cron expression, or schedulers disagree about its meaning
 */
export function plainCron(text: string, given: string): string {
  const [, ofAws] = /^cron ?\((.*)\)$/i.exec(text) ?? []
  const words = (ofAws ?? text).split(' ').filter((word) => word !== '')
  const mistake = mistakeIn(words)
  if (mistake !== undefined) throw refusal(given, mistake)
  if (words.length === 1) return words[0]!
  const hasNoSecond = words.length === 5 || (words.length === 6 && (ofAws !== undefined || endsWithYear(words)))
  const fields = hasNoSecond ? ['0', ...words] : [...words]
  const [year = '*'] = fields.splice(6)
  const [, , , day = '', , weekday = ''] = fields
  if (!/^([*?](\/1)?|1970-2[01]99)$/.test(year))
    throw refusal(
      given,
      `ends with the year ${shown(year)}, and a schedule runs in every year; write * for the year. To send one message or job at a given time, publish it with deliverAt`,
    )
  if (/^L-\d/i.test(day))
    throw refusal(given, 'counts days back from the end of the month; only L, the last day, and LW are possible')
  if (words.length === 5) return plainFields(fields).slice(1).join(' ')

  const hasMark = day === '?' || weekday === '?'
  const hasYear = hasNoSecond || words.length === 7
  const numbering = numberingOf(weekday, hasYear, hasMark || ofAws !== undefined)
  fields[5] = plainWeekday(weekday, numbering, given)
  if (!/^[*?]$/.test(day) && !/^([*?]$|\+)/.test(weekday))
    throw refusal(
      given,
      `has both a day of month and a day of week. Spring runs when both match, and others when either does; write +${fields[5]} for both, or make a schedule for each`,
    )
  const plain = plainFields(fields.map((field) => (field === '?' ? '*' : field)))
  return plain.slice(/^0+$/.test(plain[0]!) ? 1 : 0).join(' ')
}

function plainFields(fields: readonly string[]): string[] {
  return fields.map((field, i) => plainField(field, RANGES[i]!))
}

/** Whether six fields are those of AWS. With seconds first, a `?` or a day's name would be the hour or month. */
function endsWithYear([, , day, , weekday, year]: readonly string[]): boolean {
  return day === '?' || weekday === '?' || WEEKDAY.test(weekday!) || /^\d{4}/.test(year!)
}

/** @param hasMark  whether the expression has a sign of Quartz or AWS, which Spring also accepts */
function numberingOf(weekday: string, hasYear: boolean, hasMark: boolean): Numbering {
  if (weekday.match(DAY_NUMBER)?.some((number) => Number(number) === 0) && !(hasYear && hasMark)) return 'sundayIs0'
  if (hasYear === hasMark) return hasYear ? 'sundayIs1' : 'sundayIs0'
  return 'unclear'
}

function plainWeekday(weekday: string, numbering: Numbering, given: string): string {
  if (/^L$/i.test(weekday)) return 'SAT'
  // Spring and NestJS count a step up to 7, which is Sunday.
  if (numbering === 'sundayIs0') return weekday.replace(/(?<=^|,)(\d)\//g, '$1-7/')
  const named = (sunday: number) =>
    weekday.replace(DAY_NUMBER, (number) => {
      if (Number(number) >= 1 && Number(number) <= 7) return WEEKDAYS[(Number(number) - sunday) % 7]!
      throw refusal(given, `has the day of week ${shown(number)}; in AWS and Quartz it is 1 to 7, or SUN to SAT`)
    })
  if (numbering === 'sundayIs1' || named(1) === weekday) return named(1)
  throw refusal(
    given,
    `has the day of week ${shown(weekday)}, which is ${named(1)} in Quartz and AWS, but ${named(0)} in Spring and crontab; write the names of the days`,
  )
}

/** Why the words are no cron expression of any scheduler, with advice; undefined if they may be one. */
function mistakeIn(words: readonly string[]): string | undefined {
  const [first = ''] = words
  const text = words.join(' ')
  if (/^(@every|every|rate ?\()/i.test(text)) {
    const [, count, unit] = /^\D+(\d+) ?(s|sec|m|min|h|d|seconds?|minutes?|hours?|days?)\)?$/i.exec(text) ?? []
    const example = unit === undefined ? '' : `: ${Number(count) * UNIT_MS[unit[0]!.toLowerCase()]!}`
    return `is not known here; for a fixed interval, give everyMs${example} in place of cron`
  }
  if (/^@reboot/i.test(text)) return 'is not known here; publish the message or job when your program starts'
  if (/^(at ?\()?\d{4}-/i.test(text))
    return 'is a date, not a cron expression; to send one message or job at a given time, publish it with deliverAt'
  const [, hour, minute] = /^([01]?\d|2[0-3]):([0-5]\d)(?::00)?$/.exec(text) ?? []
  if (hour !== undefined) return `is a time of day; for a run at this time each day, write '${+minute!} ${+hour} * * *'`
  const isNamed = first.startsWith('@')
  if (isNamed && !NICKNAME.test(first))
    return 'is not valid; the names are @hourly, @daily, @weekly, @monthly and @yearly'
  const end = isNamed ? 1 : words.findIndex((word, i) => i >= 5 && !mayBeField(word))
  if (end !== -1 && end < words.length) return adviceOnRest(words.slice(end).join(' '))
  if (isNamed || (words.length >= 5 && words.length <= 7)) return undefined
  const count = `has ${words.length} ${words.length === 1 ? 'field' : 'fields'}; it needs five: ${FIELDS}`
  if (NICKNAME.test(first)) return `${count}, or the name @${first.toLowerCase()}`
  return words.length > 7 ? `${count}. The second may come before them, and the year after them` : count
}

function mayBeField(word: string): boolean {
  if (/^[*?\d]/.test(word)) return true
  return /^\+?L$/i.test(word) || (/^\+?[a-z]{3}(L|[a-z]*day)?([-,/#]|$)/i.test(word) && WEEKDAY.test(word.slice(0, 4)))
}

function adviceOnRest(rest: string): string {
  if (/^((CRON_)?TZ=\S+|UTC|[A-Z]{2,3}T|[A-Z][a-z]+\/[A-Z]\S+)$/.test(rest))
    return `ends with the time zone ${shown(rest)}; give it as timeZone`
  return `ends with ${shown(rest)}, which is no field; leave out the command or comment of a crontab line, because a schedule only publishes a message or job`
}
