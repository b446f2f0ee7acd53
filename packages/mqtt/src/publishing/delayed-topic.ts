import { DELAYED_PREFIX, DELIVER_AT_MIN, GomqError, validateTopicName } from '@gomq/protocol'

/** Above this, `$delayed/<seconds>/` is a time since 1970, not a delay. Other brokers use the same limit. */
const DELAY_SEC_MAX = 42_949_669

/** The parts of a topic name below `$delayed/`. */
export interface DelayedTopic {
  readonly topic: string
  /**
   * The delay as a batch stores it. Below {@link DELIVER_AT_MIN}, it is a duration in ms, counted from the append.
   * Otherwise it is the time of delivery, in ms since 1970. 0: the message is not delayed.
   */
  readonly delay: number
}

/**
 * Splits the topic of a PUBLISH into target topic and delay: `$delayed/600/orders` delivers to `orders` in ten minutes.
 * A number above 42,949,669 is a time in seconds since 1970.
 * @throws GomqError INVALID_TOPIC  `$delayed/` is not followed by whole seconds and a topic
 */
export function delayedTopic(name: string): DelayedTopic {
  if (!name.startsWith(DELAYED_PREFIX)) return { topic: name, delay: 0 }
  const end = name.indexOf('/', DELAYED_PREFIX.length)
  const digits = name.slice(DELAYED_PREFIX.length, end)
  if (end > 0 && /^\d{13}$/.test(digits))
    throw new GomqError(
      'INVALID_TOPIC',
      `${JSON.stringify(name.slice(0, 80))} seems to have a time in milliseconds; it counts seconds: $delayed/${digits.slice(0, -3)}/...`,
    )
  const seconds = /^\d{1,10}$/.test(digits) ? Number(digits) : Number.NaN
  if (end < 0 || Number.isNaN(seconds))
    throw new GomqError(
      'INVALID_TOPIC',
      `${JSON.stringify(name.slice(0, 80))} has no whole seconds and topic after '$delayed/'; publish to a topic such as $delayed/600/orders`,
    )
  const topic = name.slice(end + 1)
  validateTopicName(topic)
  // A batch stores times only from 2001 on, because smaller numbers are delays. An earlier time is replaced by the
  // first time that can be stored; both are in the past.
  return { topic, delay: seconds <= DELAY_SEC_MAX ? 1000 * seconds : Math.max(1000 * seconds, DELIVER_AT_MIN) }
}
