import { GomqError } from '../errors.js'
import { TOPIC_BYTES_MAX, TOPIC_LEVELS_MAX } from '../limits.js'
import { shown } from '../text/shown-value.js'
import { utf8Bytes } from '../wire/utf8.js'
import { isOfQueue, queueOf } from './queue-names.js'

/**
 * Checks a topic name: 1 to 65,535 bytes of UTF-8, at most 200 levels between `/`, no NUL, no lone surrogate, and no
 * wildcards `+` and `#` [MQTT-4.7.1-1, MQTT-4.7.3-1, MQTT-4.7.3-2, MQTT-1.5.4-1]. All interfaces use this check.
 * @throws GomqError INVALID_TOPIC
 */
export function validateTopicName(topic: string): void {
  checkText(topic, 'INVALID_TOPIC', 'topic name')
  if (topic.includes('+') || topic.includes('#')) {
    refuse(
      'INVALID_TOPIC',
      `topic name ${shown(topic)} holds a wildcard; '+' and '#' belong in the filters of subscribers`,
    )
  }
}

/**
 * Checks a topic filter. The rules are those of a topic name, but a level may be `+`, and the last one may be `#`
 * [MQTT-4.7.1-2, MQTT-4.7.1-3].
 * @throws GomqError INVALID_FILTER
 */
export function validateTopicFilter(filter: string): void {
  checkText(filter, 'INVALID_FILTER', 'topic filter')
  if (filter.startsWith('$delayed/'))
    refuse(
      'INVALID_FILTER',
      `messages in ${shown(filter)} wait until they are due; name the topic that they are published to, without '$delayed/'`,
    )
  if (filter.startsWith('$results/'))
    refuse('INVALID_FILTER', `${shown(filter)} holds the results of jobs; ask for a job by its id instead`)
  if (isOfQueue(filter))
    refuse(
      'INVALID_FILTER',
      `${shown(filter)} belongs to a queue; work on its jobs or list them through the queue, and limit them with its setting keep`,
    )
  if (!filter.includes('+') && !filter.includes('#')) return
  const levels = filter.split('/')
  for (let i = 0; i < levels.length; i++) {
    const level = levels[i]!
    if (level === '+') continue
    if (level === '#' && i === levels.length - 1) continue
    if (level.includes('#')) {
      refuse('INVALID_FILTER', `topic filter ${shown(filter)}: '#' must be the whole last level, as in 'a/#'`)
    }
    if (level.includes('+')) {
      refuse('INVALID_FILTER', `topic filter ${shown(filter)}: '+' must be a whole level, as in 'a/+/c'`)
    }
  }
}

/**
 * Whether a filter selects the stored data of a topic. A queue goes by its name, as it does for permissions.
 * Subscriptions and retention policies use {@link topicMatches}, so they never reach jobs.
 */
export function selectsStored(filter: string, topic: string): boolean {
  return topicMatches(filter, queueOf(topic) ?? topic)
}

/**
 * Whether a valid filter matches a valid topic name. `+` matches one level, which may be empty. `#` matches the level
 * before it and everything below. A filter that begins with a wildcard does not match names that begin with `$`
 * [MQTT-4.7.2-1].
 *
 *     sport/#   matches  sport, sport/, sport/tennis/player1
 *     +/tennis  matches  sport/tennis, /tennis
 */
export function topicMatches(filter: string, topic: string): boolean {
  if (topic.startsWith('$') && (filter.startsWith('+') || filter.startsWith('#'))) return false
  // This allocates nothing, because computing a lag may call it for each of 100,000 topics.
  let at = 0
  for (let i = 0; i < filter.length; i++) {
    const char = filter[i]
    if (char === '#') return true
    if (char === '+') while (at < topic.length && topic[at] !== '/') at++
    // The topic has ended. It still matches if only `/#` is left of the filter.
    else if (at === topic.length) return i === filter.length - 2 && filter.endsWith('/#')
    else if (topic[at++] !== char) return false
  }
  return at === topic.length
}

/**
 * Returns the intersection of two valid filters: a filter for the topics that match both. Undefined if no topic does.
 *
 *     a/+/c  and  +/b/#   a/b/c
 *     #      and  a/#     a/#
 *     a/#    and  a       a
 */
export function commonFilter(one: string, other: string): string | undefined {
  // A wildcard at the start matches no topic that begins with `$` [MQTT-4.7.2-1].
  if ((one.startsWith('$') && /^[+#]/.test(other)) || (other.startsWith('$') && /^[+#]/.test(one))) return undefined
  const a = one.split('/')
  const b = other.split('/')
  const common: string[] = []
  for (let i = 0; i < a.length || i < b.length; i++) {
    if (a[i] === '#') return [...common, ...b.slice(i)].join('/')
    if (b[i] === '#') return [...common, ...a.slice(i)].join('/')
    if (a[i] === undefined || b[i] === undefined) return undefined
    if (a[i] !== b[i] && a[i] !== '+' && b[i] !== '+') return undefined
    common.push(a[i] === '+' ? b[i]! : a[i]!)
  }
  return common.join('/')
}

/**
 * Prefix of shared subscriptions, whose messages are distributed among the clients [MQTT-4.8.2-1]. Clients cannot
 * publish to such topics.
 */
const SHARED_START = '$share/'

/** The two parts of `$share/<name>/<filter>`, not validated; undefined for any other filter. */
export function sharedParts(filter: string): { readonly name: string; readonly filter: string } | undefined {
  if (!filter.startsWith(SHARED_START)) return undefined
  const end = filter.indexOf('/', SHARED_START.length)
  if (end < 0) return { name: filter.slice(SHARED_START.length), filter: '' }
  return { name: filter.slice(SHARED_START.length, end), filter: filter.slice(end + 1) }
}

function checkText(text: string, code: 'INVALID_TOPIC' | 'INVALID_FILTER', what: string): void {
  if (typeof text !== 'string') refuse(code, `the ${what} is ${shown(text)}; it must be text`)
  if (text.length === 0) refuse(code, `the ${what} is empty; it needs at least one character`)
  const bytes = text.length * 3 <= TOPIC_BYTES_MAX ? text.length : utf8Bytes(text)
  if (bytes > TOPIC_BYTES_MAX) refuse(code, `the ${what} has ${bytes} bytes; at most ${TOPIC_BYTES_MAX} are allowed`)
  let levels = 1
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i)
    if (unit === 0x2f) levels++
    else if (unit === 0) refuse(code, `the ${what} ${shown(text)} holds a NUL character at position ${i}`)
    else if (unit >= 0xd800 && unit < 0xe000) {
      const isPair = unit < 0xdc00 && (text.charCodeAt(i + 1) & 0xfc00) === 0xdc00
      if (!isPair)
        refuse(code, `the ${what} ${shown(text)} holds a lone surrogate at position ${i}; it is not valid Unicode`)
      i++
    }
  }
  if (levels > TOPIC_LEVELS_MAX)
    refuse(code, `the ${what} has ${levels} levels; at most ${TOPIC_LEVELS_MAX} are allowed`)
}

function refuse(code: 'INVALID_TOPIC' | 'INVALID_FILTER', message: string): never {
  throw new GomqError(code, message)
}

/**
 * The topic of the dead letters for MQTT messages that cannot be stored. A group's name has no `/`, so this is not the
 * default topic of any group's dead letters.
 */
export const REFUSED_TOPIC = 'dead/mqtt/refused'
