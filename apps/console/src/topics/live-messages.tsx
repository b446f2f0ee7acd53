import type { MessageJson } from '@gomq/api'
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import { HEALTH } from '../broker.js'
import { useChangeCount } from '../change-count.js'
import { MessageLink } from '../messages/message-link.js'
import { Failure } from '../parts/loaded.js'
import { Moment } from '../parts/moment.js'
import { Table } from '../parts/table.js'
import { usePolled } from '../poll.js'
import type { RequestError } from '../request-error.js'
import { momentText, valueText } from '../words.js'
import { follow, type StreamListener } from './message-stream.js'

/** Largest number of characters of a value that the list shows. */
const SHOWN_MAX = 200
/** Number of new messages that stay on the page. */
const WATCHED_MAX = 100
const RETRY_MS = 2000
/** A longer gap is not filled, because a busy topic would take too long to catch up. */
const FILLED_MS_MAX = 60_000

type Row = MessageJson & { readonly topic: string; readonly row: number }

/** The messages of a topic filter as they arrive. After an interruption it fills the gap if it can, and says so. */
export function LiveMessages({ filter }: { readonly filter: string }): JSX.Element {
  const [messages, setMessages] = useState<readonly Row[]>([])
  const [error, setError] = useState<RequestError>()
  const [gap, setGap] = useState<string>()
  // A stream from a frozen broker looks like a quiet topic.
  const health = usePolled(HEALTH)
  // The change may have erased them.
  useLayoutEffect(() => setMessages([]), [useChangeCount()])
  useEffect(() => {
    let abort: AbortController | undefined
    let timer: ReturnType<typeof setTimeout> | undefined
    let cursor: string | undefined
    let lostAtMs: number | undefined
    let row = 0
    let hasLoss = false
    const markGap = (isFilled: boolean) => {
      hasLoss ||= !isFilled
      const lost = hasLoss ? 'Messages' : 'Stored messages were recovered, but QoS 0 messages'
      setGap(`The view was interrupted until ${momentText(Date.now(), Date.now())}. ${lost} may be missing.`)
    }
    const listener: StreamListener = {
      onOpen() {
        setError(undefined)
        if (lostAtMs !== undefined) markGap(cursor !== undefined)
        lostAtMs = undefined
      },
      onMessage(message) {
        const added = { ...message, row: row++ }
        setMessages((before) => [added, ...before].slice(0, WATCHED_MAX))
      },
      onMissed: () => markGap(false),
      onCursor(id) {
        cursor = id
      },
    }
    const poll = () => {
      if (abort !== undefined) lostAtMs ??= Date.now()
      abort?.abort()
      clearTimeout(timer)
      // A browser opens at most six connections to a server, and a stream occupies one of them. So a hidden page closes
      // its stream.
      if (document.hidden) return
      if (Date.now() - (lostAtMs ?? 0) > FILLED_MS_MAX) cursor = undefined
      const { signal } = (abort = new AbortController())
      follow(filter, cursor, listener, signal).catch((failure: RequestError) => {
        if (signal.aborted) return
        // The log no longer has the cursor.
        if (failure.status === 416) cursor = undefined
        setError(failure)
        timer = setTimeout(poll, RETRY_MS)
      })
    }
    poll()
    document.addEventListener('visibilitychange', poll)
    return () => {
      document.removeEventListener('visibilitychange', poll)
      abort?.abort()
      clearTimeout(timer)
    }
  }, [filter])
  return (
    <>
      <Failure error={error ?? health.error} />
      <p class="warn" role="status">
        {gap}
      </p>
      <Table
        label="New messages"
        entries={messages}
        keyOf={({ row }) => row}
        empty={error === undefined ? 'Waiting for the next message…' : undefined}
        columns={[
          {
            head: 'Topic, offset',
            // Messages of QoS 0 are not stored, and have no history.
            cell: (message) =>
              message.offset < 0 ? `${message.topic} (not stored)` : <MessageLink message={message} />,
          },
          { head: 'Published', cell: ({ timestamp }) => <Moment at={timestamp} /> },
          { head: 'Key', cell: ({ key }) => (key === undefined ? '–' : <code>{key}</code>) },
          { head: 'Payload', isWide: true, cell: (message) => <code>{valueText(message).slice(0, SHOWN_MAX)}</code> },
        ]}
      />
    </>
  )
}
