import type { GomqClient } from '@gomq/client'
import { BLOCKED_DUE_MS, type DelayedInfo } from '@gomq/protocol/api/internal'
import type { Command } from 'commander'
import { withBroker } from '../connecting/connection.js'
import { globalsOf } from '../connecting/globals.js'
import { timeText } from '../output/format.js'
import { type Columns, printPages } from '../output/lists.js'
import { Notes } from '../output/notes.js'
import { addCommand } from '../program/command.js'
import { parseEach, parseOffset, parseTopicName } from '../program/options.js'

/** Number of messages requested for each page. */
const PAGE_MESSAGES = 1000

const COLUMNS: Columns<DelayedInfo> = [
  ['OFFSET', ({ offset }) => offset],
  ['DELIVERED', ({ deliverAt }) => (deliverAt === BLOCKED_DUE_MS ? 'waits for jobs' : timeText(deliverAt))],
]

/** Adds `delayed`. Its commands use the client, because the native port of 0.3.0 serves them, too. */
export function addDelayed(program: Command): void {
  const delayed = addCommand(program, 'delayed', {
    description: 'list, cancel or deliver messages that were published with --delay or --at',
    summary: 'list, cancel or deliver delayed messages',
    needs: null,
  })
  const add = (verb: string, description: string) =>
    addCommand(delayed, verb, { description, needs: 'publish to the topic' }).argument(
      '<topic>',
      'the topic that they were published to',
      parseTopicName,
    )
  add('list', 'print the offsets of the messages that wait, and when each is delivered')
    .alias('ls')
    .action((topic: string) => {
      const globals = globalsOf(program)
      return withBroker(globals, new Notes(process.stderr, globals.quiet), (mq) =>
        printPages(pagesOf(mq, topic), { columns: COLUMNS, emptyHint: `no message waits for ${topic}` }, globals),
      )
    })
  for (const [verb, method, done, description] of [
    ['cancel', 'cancel', 'cancelled', 'cancel messages: they are never delivered'],
    ['deliver', 'deliverNow', 'delivered', 'deliver messages now'],
  ] as const)
    add(verb, description)
      .argument('<offsets...>', 'offsets of the messages, as pub and list print them', parseEach(parseOffset))
      .action(async (topic: string, offsets: readonly number[]) => {
        const globals = globalsOf(program)
        const notes = new Notes(process.stderr, globals.quiet)
        const count = await withBroker(globals, notes, (mq) => mq.delayed(topic)[method](offsets))
        const others = offsets.length - count
        const rest = others === 0 ? '' : `; ${others} did not wait: delivered or cancelled before, or of another topic`
        notes.report(`${count} ${done}${rest}`)
      })
}

async function* pagesOf(mq: GomqClient, topic: string): AsyncGenerator<readonly DelayedInfo[]> {
  for (let after: number | undefined; ; ) {
    const page = await mq.delayed(topic).list({ limit: PAGE_MESSAGES, ...(after !== undefined && { after }) })
    yield page.map(({ offset, deliverAt }) => ({ offset, deliverAt: deliverAt.getTime() }))
    after = page.at(-1)?.offset
    if (page.length < PAGE_MESSAGES) return
  }
}
