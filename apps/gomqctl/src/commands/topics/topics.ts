import {
  activityOf,
  type LiveTopicInfo,
  lastValueText,
  type TopicLevel,
  type TopicNumbers,
  valueStartText,
} from '@gomq/api'
import type { Command } from 'commander'
import { pagesOf } from '../../connecting/admin.js'
import { bytesCell, type Columns, printPages, timeCell } from '../../output/lists.js'
import { addAdminCommand, addListedNoun } from '../../program/command.js'
import { parseTopicName } from '../../program/options.js'
import { makeChange } from '../../program/planned-change.js'
import { addClearRetained } from './clear-retained.js'
import { addErase } from './erase.js'
import { addTopicWhy } from './topic-why.js'

/** A topic, or the topics of a branch. */
interface TreeRow extends TopicNumbers {
  /** The name of a topic, or the beginning of the names in a branch, which ends with a slash. */
  readonly topic: string
  readonly isBranch: boolean
  readonly live?: LiveTopicInfo | undefined
  readonly retained?: TopicLevel['retained']
}

const TREE_COLUMNS: Columns<TreeRow> = [
  ['TOPIC', ({ topic }) => topic],
  ['TOPICS', ({ topics }) => topics],
  ['MESSAGES', ({ messages, isExact }, isTable) => (isTable && !isExact ? `about ${messages}` : messages)],
  ['BYTES', ({ bytes }, isTable) => bytesCell(bytes, isTable)],
  ['PER MINUTE', ({ perMinute }) => perMinute],
  ['LAST', ({ lastAt }) => timeCell(lastAt)],
  ['POLICIES', ({ policies }) => policies],
  ['CONSUMERS', ({ readers, consumers }, isTable) => (isTable ? (readers ?? consumers) : consumers)],
]

const LIVE_COLUMNS: Columns<TreeRow> = [
  ...TREE_COLUMNS,
  ['VALUE', ({ live, retained }) => (live ? lastValueText(live) : retained?.value && valueStartText(retained.value))],
]

async function* treeRows(pages: AsyncIterable<readonly TopicLevel[]>): AsyncGenerator<readonly TreeRow[]> {
  for await (const levels of pages)
    yield levels.flatMap(({ topic, own, below, live, liveBelow, retained }) => [
      ...(own === undefined ? [] : [{ topic, isBranch: false, ...own, ...activityOf(own, live), live, retained }]),
      ...(below === undefined
        ? []
        : [{ topic: `${topic}/`, isBranch: true, ...below, ...activityOf(below, liveBelow) }]),
    ])
}

/** Adds `topics`. */
export function addTopics(program: Command): void {
  const topics = addListedNoun(program, {
    noun: 'topics',
    operation: 'listTopics',
    description: 'print the topics that the broker knows',
    summary: 'list, explain or delete topics, or erase single messages',
    permissionRemark: 'results are limited to what you may read',
    help: `
Examples:
  gomqctl topics                                          topic, offset of its retained message
  gomqctl topics | cut -f 1 | grep ^orders/

A topic whose messages are all in old files of the log may be missing from the list. A topic may
stay in the list for a while after its messages were removed.
`,
    columns: [
      ['TOPIC', ({ topic }) => topic],
      ['RETAINED AT OFFSET', ({ retainedOffset }) => retainedOffset],
    ],
  })
  addAdminCommand(topics, 'tree', {
    operation: 'listTopicLevels',
    description: 'print one level of the topics with their messages, bytes and rate, summed for each branch',
    permissionRemark: 'results are limited to what you may read',
    help: `
Examples:
  gomqctl topics tree                                     the first level
  gomqctl topics tree orders/                             the level below orders

A name that ends with a slash is a branch. CONSUMERS counts groups and subscriptions; in a pipe,
only the durable subscriptions. TOPICS, MESSAGES and BYTES count only what is stored.
`,
    action: (
      { globals },
      branch: string | undefined,
      { live = process.stdout.isTTY && !globals.json }: { live?: boolean },
    ) => {
      const under = branch ? `${branch.replace(/\/#?$/, '')}/` : undefined
      const pages = treeRows(pagesOf(globals, 'listTopicLevels', { under, numbers: true, ...(live && { live }) }))
      const emptyHint = under === undefined ? 'the broker has no topics' : `no topic begins with ${under}`
      return printPages(pages, { columns: live ? LIVE_COLUMNS : TREE_COLUMNS, emptyHint }, globals)
    },
  })
    .argument('[branch]', 'a topic prefix, such as orders/')
    .option('--live', 'add topics that are not stored, and last values (default on a terminal)')
  addTopicWhy(topics)
  addAdminCommand(topics, 'delete', {
    operation: 'deleteTopic',
    previews: 'and asks',
    aliases: ['rm', 'remove'],
    description: 'remove all stored messages of a topic, for every reader at once',
    help: `
Examples:
  gomqctl topics delete orders/eu --dry-run               how much it would remove
  gomqctl topics delete orders/eu

The broker removes all stored messages of the topic permanently, the retained one too.
`,
    action: (run, topic: string) =>
      makeChange(
        run,
        'deleteTopic',
        { topic },
        {
          confirmation: `Remove all messages of ${topic}?`,
          otherwise: () => `all messages of ${topic} are removed`,
        },
      ),
  }).argument('<topic>', 'the topic, no wildcards', parseTopicName)
  addClearRetained(topics)
  addErase(topics)
}
