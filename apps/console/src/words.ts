import type { AmountWords, DeadCause, DeadLetterInfo, FailedAttempt, MessageJson, RedriveResult } from '@gomq/api'
import { queueOf } from '@gomq/protocol'

const NUMBERS = new Intl.NumberFormat('en')
const SHORT_NUMBERS = new Intl.NumberFormat('en', { notation: 'compact' })
const WITH_ZONE = { timeZoneName: 'short' } as const

/** A number with separators: `48,213`. */
export function countText(count: number): string {
  return NUMBERS.format(count)
}

/** A number for a narrow place: `0.25`, `4,821`, `48K`. */
export function shortCountText(count: number): string {
  return count >= 100 && count < 10_000 ? countText(Math.round(count)) : SHORT_NUMBERS.format(count)
}

/** `1 message`, `12 messages`. */
export function messagesText(count: number): string {
  return `${countText(count)} message${count === 1 ? '' : 's'}`
}

/** `1 dead letter`, `12 dead letters`. */
export function deadLettersText(count: number): string {
  return `${countText(count)} dead letter${count === 1 ? '' : 's'}`
}

/** An error message of the broker as a sentence: with a capital letter and a full stop. */
export function sentenceOf(message: string): string {
  return `${message.charAt(0).toUpperCase()}${message.slice(1)}.`
}

/** How long the disk lasts, as a sentence. */
export function lastsText(seconds: number): string {
  return `At the present rate the disk lasts ${seconds > 730 * 86_400 ? 'for years' : spanText(seconds)}.`
}

const TIME_UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'm'],
  [1000, 's'],
  [1, ' ms'],
] as const

/** A measured duration in its two largest units: `3d 4h`, `5m 1s`. */
export function spanText(seconds: number): string {
  return inUnits(1000 * Math.round(seconds), 2)
}

/** A duration that somebody has set, which must not be rounded: `1d 2h 30m`, `400 ms`. */
export function exactSpanText(seconds: number): string {
  return inUnits(Math.round(1000 * seconds), TIME_UNITS.length)
}

function inUnits(ms: number, unitsMax: number): string {
  const parts = TIME_UNITS.filter(([size]) => size <= ms).slice(0, unitsMax)
  const texts = parts.flatMap(([size, unit], at) => {
    const count = Math.floor((ms % (parts[at - 1]?.[0] ?? Number.POSITIVE_INFINITY)) / size)
    return count > 0 ? `${count}${unit}` : []
  })
  return texts.join(' ') || '0s'
}

/** A number of bytes in a suitable unit: `18.4 GiB`. */
export function bytesText(bytes: number): string {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB']
  let value = bytes
  let unit = 0
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  return `${unit === 0 ? value : value.toFixed(1)} ${units[unit]}`
}

/** Time of day with its zone, and with the date if it is not today's. */
export function momentText(timeMs: number, nowMs: number): string {
  const time = new Date(timeMs)
  const isToday = time.toDateString() === new Date(nowMs).toDateString()
  return isToday ? time.toLocaleTimeString([], WITH_ZONE) : time.toLocaleString([], WITH_ZONE)
}

/** `audit`, `audit and billing`, `audit, billing and 3 others`. */
export function namesText(names: readonly string[]): string {
  if (names.length > 3) return `${names.slice(0, 2).join(', ')} and ${countText(names.length - 2)} others`
  return [names.slice(0, -1).join(', '), names.at(-1)].filter((part) => part !== '').join(' and ')
}

/** The error of a dead letter. */
export function causeText({ cause }: DeadLetterInfo): string {
  return cause ?? 'The error is no longer known'
}

/** A kind of error for people: `order … is unknown`. */
export function patternText(kind: string): string {
  return kind.replaceAll('#', '…')
}

/** What is true of all errors of one kind: their text if it is known to be the same, or else their pattern. */
export function commonCauseText({ kind, count, messages }: Pick<DeadCause, 'kind' | 'count' | 'messages'>): string {
  const texts = messages.map((message) => {
    const root = message.details?.causes?.trimEnd().split('\n').at(-1)
    return root ? `${causeText(message)}; caused by ${root}` : causeText(message)
  })
  const isSame = texts.length === count && texts.every((text) => text === texts[0])
  return isSame || kind === '' ? texts[0]! : patternText(kind)
}

/**
 * The address of the page for a search text. A topic with levels and an offset (`orders/eu 48,213`) leads to that
 * message, a filter (`orders/#`) to its messages, and any other text to a search. Undefined: the text is empty.
 */
export function placeOf(search: string): string | undefined {
  const text = search.trim()
  if (text === '') return undefined
  const { topic = '', offset } = messageIn(text) ?? {}
  if (/^\S+\/\S+$/.test(topic)) return pageUrl('messages', topic, offset!)
  const isFilter = /^(?:(?:\+|[^/+#]*)\/)*(?:[+#]|[^/+#]*)$/.test(text) && /[+#]/.test(text)
  return `${pageUrl('messages')}?${isFilter ? 'topic' : 'text'}=${encodeURIComponent(text)}`
}

/** For the sentences that the console shares with gomqctl. */
export const AMOUNT_WORDS: AmountWords = { spanText: exactSpanText, bytesText, messagesText }

/** The message that a text may name as the console prints it: `48,213` or `orders 48,213`. */
export function messageIn(text: string): { readonly topic: string | undefined; readonly offset: number } | undefined {
  const [, topic, digits] = /^(?:(.*\S)\s+)?(\d{1,15}|\d{1,3}(?:,\d{3}){1,4})$/.exec(text) ?? []
  return digits === undefined ? undefined : { topic, offset: Number(digits.replaceAll(',', '')) }
}

/** The question that confirms a redrive of dead messages. */
export function redriveConfirmation({ redriven }: RedriveResult): string {
  return `Redrive ${deadLettersText(redriven)}?`
}

/** The text after dead messages were dispatched again. */
export function redrivenText({ redriven }: RedriveResult): string {
  return `${deadLettersText(redriven)} ${redriven === 1 ? 'is' : 'are'} redriven.`
}

/** The address of a page of the console. */
export function pageUrl(...parts: readonly (string | number)[]): string {
  return `#/${parts.map(encodeURIComponent).join('/')}`
}

/** An address with a query. Empty values are left out. */
export function withQuery(url: string, query: Readonly<Record<string, string | undefined>>): string {
  const given = Object.entries(query).filter((entry): entry is [string, string] => Boolean(entry[1]))
  return given.length === 0 ? url : `${url}?${new URLSearchParams(given)}`
}

/** The reverse of {@link withQuery}. */
export function queryOfUrl(hash: string): Record<string, string> {
  return Object.fromEntries(new URLSearchParams(hash.replace(/^[^?]*\??/, '')))
}

/** The name of a group as its users know it: that of its queue, if it has one. */
export function groupText(group: string): string {
  return queueOf(group) ?? group
}

/** The address of the page of a group, or of its queue. */
export function groupUrl(group: string, query: Readonly<Record<string, string | undefined>> = {}): string {
  return withQuery(pageUrl(queueOf(group) === undefined ? 'groups' : 'queues', groupText(group)), query)
}

/** The reverse of {@link pageUrl}: the parts of an address. */
export function partsOfUrl(hash: string): string[] {
  return hash
    .replace(/\?.*/, '')
    .replace(/^#\/?/, '')
    .split('/')
    .filter((part) => part !== '')
    .map((part) => {
      try {
        return decodeURIComponent(part)
      } catch {
        return part
      }
    })
}

/** Number of characters of a value that are shown. More would make the page slow. */
export const SHOWN_MAX: number = 64 * 1024

/** A value. With `length` it is only the beginning, as text. */
export interface Content extends Pick<MessageJson, 'value' | 'encoding'> {
  readonly length?: number | undefined
}

/** A value as text. A JSON string is its text. Other JSON is pretty-printed unless it is truncated. */
export function valueText(content: Content): string {
  const { value, encoding, length } = content
  if (encoding === 'bad') return '(cannot be decoded)'
  if (encoding === 'json' && typeof value !== 'string') return JSON.stringify(value, null, 2)
  const text = String(value)
  if (encoding === 'json') return length === undefined ? text : withoutEscapes(text)
  if (!/^[[{]/.test(text) || length !== undefined) return text
  try {
    const parsed = JSON.parse(text)
    // Reformatting would change long numbers and duplicate keys.
    return JSON.stringify(parsed) === text ? JSON.stringify(parsed, null, 2) : text
  } catch {
    return text
  }
}

/** The text in the beginning of a JSON string, which may end within an escape. Other JSON stays as it is. */
export function withoutEscapes(start: string): string {
  const [whole] = /^"(?:[^"\\]|\\u[\da-f]{4}|\\[^u])*/i.exec(start) ?? []
  return whole === undefined ? start : JSON.parse(`${whole}"`)
}

/** Consecutive failed attempts with the same error. */
export interface FailedAttempts {
  readonly first: number
  readonly last: number
  readonly at: number
  readonly clientId: string | null
  readonly error: string
  /** Of the last attempt that has any. */
  readonly details?: FailedAttempt['details']
}

/** Combines consecutive failed attempts with the same error and consumer. */
export function alikeAttempts(failures: readonly FailedAttempt[]): FailedAttempts[] {
  const alike: FailedAttempts[] = []
  for (const { attempt, ...failure } of failures) {
    const { clientId, error } = failure
    const before = alike.at(-1)
    if (before?.error === error && before.clientId === clientId && before.last === attempt - 1)
      alike[alike.length - 1] = { ...before, ...failure, last: attempt }
    else alike.push({ ...failure, first: attempt, last: attempt })
  }
  return alike
}

/**
 * The text that sorts directly before `name`. Lists begin after a given name, so passing this text as `after` makes a
 * list begin with `name`.
 */
export function cursorBefore(name: string): string {
  if (name === '') return ''
  const last = name.charCodeAt(name.length - 1)
  return last === 0 ? name.slice(0, -1) : `${name.slice(0, -1)}${String.fromCharCode(last - 1)}\uffff`
}
