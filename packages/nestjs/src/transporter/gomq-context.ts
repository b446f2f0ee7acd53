import type { GroupMessage } from '@gomq/client'
import { STREAM_HEADER } from './answer-format.js'

/** What `@Ctx()` gives a handler of `GomqServer`: the message, with the methods of Nest's contexts. */
export interface GomqContext<T = unknown> extends GroupMessage<T> {
  /** The topic of the message. */
  getTopic(): string
  /** The sender's headers that are text, with those of its dispatch hook; undefined if there are none. */
  getMetadata(): Record<string, string> | undefined
  /** The topic and the message. */
  getArgs(): [string, GroupMessage<T>]
  /** One of {@link getArgs}. */
  getArgByIndex(index: number): unknown
}

/** Headers that the client and the transporter add. */
const OWN_HEADERS = new Set(['content-type', 'reply-to', 'correlation-id', STREAM_HEADER])

/** Adds the methods to the message itself, because transactions accept only the client's own objects. */
export function asContext(message: GroupMessage): GomqContext {
  const getArgs = (): [string, GroupMessage] => [message.topic, message]
  return Object.assign(message, {
    getTopic: () => message.topic,
    getMetadata: () => {
      const given = Object.entries(message.headers ?? {}).filter(
        (header): header is [string, string] => typeof header[1] === 'string' && !OWN_HEADERS.has(header[0]),
      )
      return given.length === 0 ? undefined : Object.fromEntries(given)
    },
    getArgs,
    getArgByIndex: (index: number) => getArgs()[index],
  })
}
