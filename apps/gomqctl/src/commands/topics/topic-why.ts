import {
  type AmountWords,
  durationText,
  LIVE_NOTE,
  lastValueText,
  liveFacts,
  type NearMatch,
  type NearTopic,
  nearMatchText,
  nearTopicText,
  publisherText,
  readerStateText,
  readerText,
  sizeText,
  type TopicExplanation,
  type TopicPublisher,
  type TopicReader,
  topicFacts,
  topicNotes,
  topicText,
} from '@gomq/api'
import type { Command } from 'commander'
import { printable } from '../../output/format.js'
import { type Columns, lagCell, oldestCell, timeCell } from '../../output/lists.js'
import { print } from '../../output/output.js'
import { filled, tableOf } from '../../output/table.js'
import { messagesText } from '../../output/units.js'
import { addAdminCommand } from '../../program/command.js'
import { parseCount, parseTopicName } from '../../program/options.js'

const WORDS: AmountWords = {
  spanText: (seconds) => durationText(Math.round(1000 * seconds)),
  bytesText: sizeText,
  messagesText,
}

const READER_COLUMNS: Columns<TopicReader> = [
  ['READER', readerText],
  ['FILTER', ({ filter }) => topicText(filter)],
  ['STATE', (reader) => readerStateText(reader, WORDS)],
  ['LAG', lagCell],
  ['UNACKED', ({ unacked }) => unacked],
  ['OLDEST', oldestCell],
]

const NEAR_COLUMNS: Columns<NearMatch> = [
  ['NEAR MATCH', readerText],
  ['FILTER', ({ filter }) => topicText(filter)],
  ['WHY NOT', nearMatchText],
]

const PUBLISHER_COLUMNS: Columns<TopicPublisher> = [
  ['PUBLISHER', publisherText],
  ['LAST', ({ lastAt }) => timeCell(lastAt)],
]

const NEAR_TOPIC_COLUMNS: Columns<NearTopic> = [
  ['SIMILAR TOPIC', ({ topic }) => topicText(topic)],
  ['DIFFERENCE', nearTopicText],
  ['PUBLISHER', ({ publishers }) => publisherText(publishers[0]!)],
  ['LAST', ({ lastAt }) => timeCell(lastAt)],
  ['VALUE', lastValueText],
]

/** Adds `topics why`. */
export function addTopicWhy(topics: Command): void {
  addAdminCommand(topics, 'why', {
    operation: 'explainTopic',
    description: 'print who sends and gets the messages of a topic, and what becomes of them',
    permissionRemark: 'results are limited to what you may read',
    help: `
Examples:
  gomqctl topics why orders/eu
  gomqctl topics why orders/eu --json                     for scripts

LAG: messages still to come. UNACKED: messages delivered and not yet acknowledged. OLDEST: how long
the first of all these has waited. The numbers cover all topics of the reader.
`,
    action: async (
      { call, globals },
      topic: string,
      { top, live = process.stdout.isTTY }: { top?: number; live?: boolean },
    ) => {
      const explanation = await call({ topic, top })
      await print(`${globals.json ? JSON.stringify(explanation) : explanationText(explanation, live)}\n`)
    },
  })
    .argument('<topic>', 'the topic, no wildcards', parseTopicName)
    .option('--top <count>', 'number of lines of each list, up to 1000 (default: 20)', parseCount)
    .option('--live', 'add publishers, the last value and similar topics (default on a terminal)')
}

function explanationText(explanation: TopicExplanation, isLive: boolean): string {
  const parts = [
    tableText(READER_COLUMNS, explanation.readers),
    topicNotes(explanation).join('\n'),
    tableText(NEAR_COLUMNS, explanation.nearMatches),
    factsText(topicFacts(explanation, WORDS)),
    ...(isLive ? liveParts(explanation) : []),
  ]
  return parts.filter(Boolean).join('\n\n')
}

function liveParts(explanation: TopicExplanation): string[] {
  const { live, nearTopics } = explanation
  return [
    factsText(liveFacts(explanation, WORDS)),
    tableText(PUBLISHER_COLUMNS, live?.publishers ?? []),
    tableText(NEAR_TOPIC_COLUMNS, nearTopics ?? []),
    LIVE_NOTE,
  ]
}

function factsText(facts: readonly (readonly [string, string])[]): string {
  return facts.map(([name, text]) => printable(`${name}:`.padEnd(14) + text)).join('\n')
}

/** A pipe also gets the headings, because the output has several parts. */
function tableText<Entry>(columns: Columns<Entry>, entries: readonly Entry[]): string {
  const head = columns.map(([title]) => title)
  const rows = entries.map((entry) => columns.map(([, cellOf]) => cellOf(entry, true)))
  return rows.length === 0 ? '' : tableOf(head, filled(rows))
}
