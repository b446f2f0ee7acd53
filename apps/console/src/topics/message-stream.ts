import { type MessageJson, requestOf, SUBSCRIBE_ENDPOINT } from '@gomq/api'
import { createParser } from 'eventsource-parser'
import { send, UNREACHABLE } from '../broker.js'
import { RequestError } from '../request-error.js'

/** A stream fails after this time without a byte. The broker sends a heartbeat every 15 s. */
const SILENCE_MS_MAX = 40_000

/** Receives what happens on a stream of messages. */
export interface StreamListener {
  onOpen(): void
  onMessage(message: MessageJson & { readonly topic: string }): void
  /** Retention has removed messages before they were sent. */
  onMissed(): void
  /** Gets the cursor after which a later stream can continue. */
  onCursor(lastEventId: string): void
}

/**
 * Streams the new messages of a topic filter until `signal` is aborted.
 * @param lastEventId  where to continue; undefined: with the next new message
 * @throws RequestError  the broker refuses the request, or the connection was lost
 */
export async function follow(
  topic: string,
  lastEventId: string | undefined,
  listener: StreamListener,
  signal: AbortSignal,
): Promise<never> {
  const silence = new AbortController()
  const watch = () => setTimeout(() => silence.abort(), SILENCE_MS_MAX)
  let timer = watch()
  try {
    const response = await send(requestOf(SUBSCRIBE_ENDPOINT, { topic, retained: 0 }).url, {
      signal: AbortSignal.any([signal, silence.signal]),
      headers: { accept: 'text/event-stream', ...(lastEventId && { 'last-event-id': lastEventId }) },
    })
    listener.onOpen()
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
    const parser = createParser({
      onId: (id) => listener.onCursor(id),
      onEvent({ event, data }) {
        if (event === 'message') listener.onMessage(JSON.parse(data))
        if (event === 'missed') listener.onMissed()
      },
    })
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      clearTimeout(timer)
      timer = watch()
      parser.feed(read.value)
    }
  } catch (error) {
    if (error instanceof RequestError) throw error
  } finally {
    clearTimeout(timer)
  }
  throw new RequestError(UNREACHABLE)
}
