/** Number of characters of an error that decide its kind. */
export const ERROR_KIND_LENGTH_MAX = 500

const CAUSED_BY = '; caused by '

const UUID = /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/gi
const MAIL_ADDRESS = /[\w.+-]{1,64}@[\w-]+(?:\.[\w-]+)*/g
const DAY_OR_MONTH = /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g
const UNIT = String.raw` ?(?:[mnµ]?s|(?:milli)?sec(?:ond)?s?|min(?:ute)?s?|hours?|days?|bytes?|[kmg]i?b)\b`
const STARTS_WITH_UNIT = new RegExp(`^${UNIT}`, 'i')
const AMOUNT = new RegExp(`#${UNIT}`, 'gi')

const HOSTS = [
  String.raw`\d{1,3}(?:\.\d{1,3}){3}`,
  // IPv6. A time of day has neither a double colon nor so many parts.
  String.raw`\[?(?:[\da-f:]*::[\da-f:]*|(?:[\da-f]{1,4}:){7})[\da-f]\w*\]?`,
  String.raw`(?:[\w-]+\.)+(?:com|net|org|io|dev|cloud|internal|local|svc|example)\b`,
  String.raw`(?:[\w-]+\.){2,}[a-z]+(?=:\d)`,
  'localhost',
  // Other names look like ids, so only the text before them tells.
  String.raw`(?<=://|\b(?:ENOTFOUND|EAI_AGAIN|E(?:CONN|HOST)\w+|ETIMEDOUT|host(?:name)?|port|server|tcp|connect(?:ing|ion)? to)["':= ]{1,3})\w[\w.-]*`,
]
/** A host with its port, or else a word. The port before `->` is the client's, which changes with each connection. */
const HOST_OR_WORD = new RegExp(String.raw`((?:${HOSTS.join('|')})(?::\d+\b(?!->))?)|\w+(?:-\w+)*`, 'gi')
/** The name of a service or a region: `S3`, `ec2-api`, `us-east-1`. */
const SHORT_NAME = /^(?:[a-z]{1,3}\d{1,2}[a-z]?(?:-[a-z]+)*|[a-z]{2}-[a-z]+-\d)$/i

/** Text after which a short word with digits is the code of the error: `status 503`, `"code":"P2002"`. */
const BEFORE_CODE =
  /(?:status|(?<!(?:zip|postal|coupon|promo|discount|product)[ _]?)code|errno|sqlstate|\bhttp(?:\/[\d.]+)?|\bsmtp)["':=([ ]{1,4}$/i
/** Text after which a number from 400 to 599 is a status: `Error: 550`, `failed with 503`, `Bad Gateway (502)`. */
const BEFORE_STATUS =
  /(?:^|(?:error|exception|failed|returned|responded|response|answered|replied|rejected|got|received|api)(?: with)?:? |[([]|(?:https?:\/| )\/\S*:? |-> )$/i

/**
 * An error's text with `#` in place of the parts that change from message to message: ids, mail addresses, times
 * and amounts. Hosts, ports, short names and codes stay. Errors of one kind have the same result.
 *
 *     order 7 failed with status 503 after 1.5s  ->  order # failed with status 503 after #
 *
 * @param causes  one in each line. The last one belongs to the kind: all errors of `fetch` read "fetch failed"
 */
export function errorKindOf(error: string | null, causes?: string | null): string {
  const root = causes?.trimEnd().split('\n').at(-1)
  if (!root) return patternOf(error ?? '', ERROR_KIND_LENGTH_MAX)
  const lengthMax = (ERROR_KIND_LENGTH_MAX - CAUSED_BY.length) / 2
  return patternOf(error ?? '', lengthMax) + CAUSED_BY + patternOf(root, lengthMax)
}

function patternOf(error: string, lengthMax: number): string {
  return error
    .slice(0, lengthMax)
    .replace(/\p{Surrogate}/gu, '')
    .replace(UUID, '#')
    .replace(MAIL_ADDRESS, '#')
    .replace(DAY_OR_MONTH, '#')
    .replace(HOST_OR_WORD, (word, host: string | undefined, at: number, text: string) => {
      if (host !== undefined || SHORT_NAME.test(word)) return word
      if (!isVariable(word) || isCode(word, text.slice(0, at), text.slice(at + word.length))) return word
      // `order-7` and `invoice-7` name different things.
      return `${/^[a-z]+[-_](?=\d+$)/.exec(word)?.[0] ?? ''}#`
    })
    .replace(AMOUNT, '#')
    .replace(/#(?:[ .,:/+-]{0,2}#)+/g, '#')
}

/** Whether a word has a digit, or is an id without one: `deadbeef`, `cus_NffrFeUfNVHib`. */
function isVariable(word: string): boolean {
  return /\d|^[a-f]{8,}$|^[a-z]{2,5}_(?=.*[A-Z])[A-Za-z]{12,}$/.test(word)
}

function isCode(word: string, before: string, after: string): boolean {
  if (STARTS_WITH_UNIT.test(after)) return false
  if (/^(?:ORA-\d{5}|E\d{5})$/.test(word)) return true
  const near = before.slice(-100)
  if (/^(?:status|code|http)_\d+$/i.test(word) || (word.length <= 6 && BEFORE_CODE.test(near))) return true
  // As MySQL numbers its errors.
  if (/^\d{4}$/.test(word) && /\ber(?:ror)? $/i.test(near)) return true
  return /^[45]\d\d$/.test(word) && BEFORE_STATUS.test(near)
}
