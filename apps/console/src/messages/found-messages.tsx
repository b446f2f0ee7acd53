import type { FoundMessage, InputOf } from '@gomq/api'
import { BLOCKED_DUE_MS, queueOf } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useChangeCount } from '../change-count.js'
import { brokerNowMs } from '../clock.js'
import { StateMark } from '../jobs/job-table.js'
import { Loaded } from '../parts/loaded.js'
import { Moment } from '../parts/moment.js'
import { Table } from '../parts/table.js'
import { bytesText, countText, momentText, pageUrl } from '../words.js'
import { useMessageSearch } from './message-search.js'

/** Above this size, a value's size is shown next to its preview. */
const LONG_BYTES = 10_000

interface SearchProps {
  readonly query: InputOf<'searchMessages'>
  /** Shown if nothing is found; by default nothing is shown. */
  readonly empty?: string
  /** A heading, unless the search has ended without a result. */
  readonly title?: string | undefined
  /** Whether the table has a column for the topic. */
  readonly hasTopics?: boolean
  readonly everyMs?: number
}

/** Messages that a search finds, the newest first, and how far back it has searched. A change begins it again. */
export function FoundMessages(props: SearchProps): JSX.Element {
  return <Search key={useChangeCount()} {...props} />
}

function Search(props: SearchProps): JSX.Element {
  const { query, empty, title, hasTopics = false, everyMs = 0 } = props
  const search = useMessageSearch(query, everyMs)
  return (
    <Loaded from={search}>
      {({ items, since, next }) => (
        <>
          {title !== undefined && (items.length > 0 || next !== undefined) && <h2>{title}</h2>}
          {search.showNewest && (
            <p class="buttons">
              <span class="dim">New messages are not added while you look at older ones.</span>
              <button type="button" onClick={search.showNewest}>
                Show the newest
              </button>
            </p>
          )}
          {(items.length > 0 || next === undefined) && (
            <Table
              label="Messages"
              entries={items}
              keyOf={({ offset }) => offset}
              empty={empty}
              columns={[
                { head: 'Message', cell: (message) => <Place message={message} hasTopic={hasTopics} /> },
                { head: 'Stored', cell: ({ storedAt }) => <Moment at={storedAt} /> },
                { head: 'Key', cell: ({ key }) => (key === null ? '–' : <code>{key}</code>) },
                { head: 'Payload', isWide: true, cell: (message) => <Preview message={message} /> },
              ]}
            />
          )}
          {next !== undefined && (
            <p class="buttons">
              <button type="button" onClick={search.toggle}>
                {search.isRunning ? 'Stop' : 'Search further back'}
              </button>
              <span class="dim">
                Searched back to {momentText(since!, brokerNowMs())}
                {search.isRunning ? '…' : '.'}
              </span>
            </p>
          )}
        </>
      )}
    </Loaded>
  )
}

function Place({ message, hasTopic }: { readonly message: FoundMessage; readonly hasTopic: boolean }): JSX.Element {
  const { topic, offset, deliverAt, job, copyOf } = message
  if (job !== undefined)
    return (
      <>
        <a href={pageUrl('jobs', job.id)}>Job {job.name ?? job.id}</a>
        <p class="dim">
          <StateMark state={job.state} /> {[job.queue ?? topic, job.kind].filter(Boolean).join(', ')}
        </p>
      </>
    )
  return (
    <>
      <a href={pageUrl('messages', topic, offset)}>
        {hasTopic && `${queueOf(topic) ?? topic} `}
        {countText(offset)}
      </a>
      {copyOf !== undefined && (
        <p class="dim">
          A copy of <a href={pageUrl('jobs', copyOf)}>a dead job</a>
        </p>
      )}
      {deliverAt !== null && (
        <span class="dim">
          {' '}
          {deliverAt === BLOCKED_DUE_MS ? 'waits for jobs' : `delayed until ${momentText(deliverAt, brokerNowMs())}`}
        </span>
      )}
    </>
  )
}

/** A part of the value: its beginning, or the text around the match. */
export function Preview({ message }: { readonly message: FoundMessage }): JSX.Element {
  const { preview, bytes } = message
  if (preview === null || bytes === 0) return <span class="dim">{bytes === 0 ? 'empty' : bytesText(bytes)}</span>
  return (
    <>
      <code>{preview}</code>
      {bytes > LONG_BYTES && <span class="dim"> {bytesText(bytes)}</span>}
    </>
  )
}
