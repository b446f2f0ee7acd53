import {
  type NearMatch,
  nearMatchText,
  type ReaderName,
  readerStateText,
  readerText,
  type TopicExplanation,
  type TopicReader,
  topicFacts,
  topicNotes,
  topicText,
} from '@gomq/api'
import type { JSX } from 'preact'
import { Facts } from '../messages/message-value.js'
import { LAG, OLDEST } from '../pages/columns.js'
import { type Column, Table } from '../parts/table.js'
import { AMOUNT_WORDS, countText, groupUrl, pageUrl } from '../words.js'

const FILTER: Column<ReaderName> = { head: 'Filter', cell: ({ filter }) => <code>{topicText(filter)}</code> }

const READER_COLUMNS: readonly Column<TopicReader>[] = [
  { head: 'Reader', cell: readerLink },
  FILTER,
  { head: 'State', cell: (reader) => readerStateText(reader, AMOUNT_WORDS) },
  LAG,
  { head: 'Unacked', isNumber: true, cell: ({ unacked }) => (unacked === null ? '–' : countText(unacked)) },
  OLDEST,
]

const NEAR_COLUMNS: readonly Column<NearMatch>[] = [
  { head: 'Near match', cell: readerLink },
  FILTER,
  { head: 'Why not', cell: (near) => <span class="warn">{nearMatchText(near)}</span> },
]

/** Who gets the messages of a topic, and what becomes of them. */
export function TopicReaders({ explanation }: { readonly explanation: TopicExplanation }): JSX.Element {
  const { readers, nearMatches } = explanation
  // A client may have two subscriptions that look alike, so the position is the key.
  return (
    <div class="readers">
      <Table label="Readers" columns={READER_COLUMNS} entries={readers} keyOf={(one) => readers.indexOf(one)} />
      {topicNotes(explanation).map((note) => (
        <p key={note}>{note}</p>
      ))}
      <Table
        label="Near matches"
        columns={NEAR_COLUMNS}
        entries={nearMatches}
        keyOf={(one) => nearMatches.indexOf(one)}
      />
      <Facts facts={topicFacts(explanation, AMOUNT_WORDS)} />
    </div>
  )
}

function readerLink(reader: ReaderName): JSX.Element {
  const { type, name, clientId } = reader
  const url = type === 'group' ? groupUrl(name!) : clientId && pageUrl('clients', clientId)
  return url ? <a href={url}>{readerText(reader)}</a> : <span>{readerText(reader)}</span>
}
