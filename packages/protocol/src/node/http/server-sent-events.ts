import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import type { Writable } from 'node:stream'
import { endOnStopSignal } from './stop-signals.js'

/** Interval between heartbeats. They show proxies that the stream is alive, and let the server detect lost clients. */
export const HEARTBEAT_INTERVAL_MS = 15_000

/** A comment, which readers ignore. */
export const HEARTBEAT = ': heartbeat\n\n'

const HTTP2_HEADERS: Readonly<Record<string, string>> = {
  'content-type': 'text/event-stream; charset=utf-8',
  // A proxy that compresses would hold the events back.
  'cache-control': 'no-store, no-transform',
  // By default nginx buffers answers, so that events would arrive seconds late.
  'x-accel-buffering': 'no',
}

/** The headers of an answer with server-sent events. A reader of a closing server must not resume on its connection. */
export const STREAM_HEADERS: Readonly<Record<string, string>> = { ...HTTP2_HEADERS, connection: 'close' }

/** Yields the text of events, when the reader has space. `left` aborts when the reader leaves. */
export type Events = (left: AbortSignal) => AsyncGenerator<string | Uint8Array, void, undefined>

/**
 * Answers a request of Node.js with events. Resolves when they are sent, or the reader has left.
 * @param begin  sends the headers, and returns the stream of the body
 */
export async function sendEvents(
  response: ServerResponse,
  events: Events,
  begin: (headers: Readonly<Record<string, string>>) => Writable = (headers) => response.writeHead(200, headers),
): Promise<void> {
  const { socket, method, httpVersionMajor } = response.req
  if (socket.destroyed) return
  const over = new AbortController()
  const { signal } = over
  const end = () => over.abort()
  // A response that waits behind another one on its connection has no events, so the socket tells of a hang-up.
  socket.once('close', end)
  response.once('close', end).once('finish', end)
  const body = begin(httpVersionMajor < 2 ? STREAM_HEADERS : HTTP2_HEADERS)
  if (method !== 'HEAD')
    for await (const text of events(signal)) {
      if (signal.aborted || response.writableEnded) break
      if (!body.write(text)) await once(body, 'drain', { signal }).catch(end)
    }
  body.end()
  if (!signal.aborted) await once(signal, 'abort')
  socket.off('close', end)
}

/**
 * Answers a web `Request` with events. They begin when the body is read, so an unused answer holds nothing. A `Request`
 * does not show when its server closes, so they end at the signal that stops the process. Only those of a GET do,
 * because a page cannot repeat another request to resume.
 * @param stopEvent  the last event at that signal. Without it, a reader would take the events so far for all
 */
export function eventsResponse({ method, signal }: Request, events: Events, stopEvent: string): Response {
  const left = new AbortController()
  const texts = events(left.signal)
  let isOver = false
  let isAwaited = false
  let release: (() => void) | undefined
  const leave = () => {
    release?.()
    left.abort()
  }
  const finish = () => {
    isOver = true
    leave()
  }
  const stop = (controller: ReadableStreamDefaultController) => {
    finish()
    // A page that does not read would keep a closed stream open.
    if (!isAwaited)
      return controller.error(
        new DOMException('the process is stopping, and a page does not read its events', 'AbortError'),
      )
    controller.enqueue(Buffer.from(stopEvent))
    controller.close()
  }
  if (signal.aborted) leave()
  else signal.addEventListener('abort', leave, { once: true })
  const body = new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        if (method === 'GET') release ??= endOnStopSignal(() => stop(controller))
        isAwaited = true
        const { done, value } = await texts.next()
        isAwaited = false
        if (isOver) return
        if (!done) return controller.enqueue(Buffer.from(value))
        finish()
        controller.close()
      },
      cancel: finish,
    },
    { highWaterMark: 0 },
  )
  return new Response(body, { headers: STREAM_HEADERS })
}
