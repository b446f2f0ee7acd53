import type { Message, SubscribeFrom } from '@gomq/client'
import { JOB_HEADER, JOB_ID_PATTERN } from '@gomq/protocol'
import type { Command } from 'commander'
import { withBroker } from '../../connecting/connection.js'
import { withoutSession } from '../../connecting/connection-options.js'
import { lastMessages } from '../../messages/last-messages.js'
import { readable } from '../../messages/messages.js'
import { formatMessage, toRow } from '../../output/format.js'
import { type JobIdsOptions, jobIdsOption, showsJobIds } from '../../output/job-columns.js'
import { Output } from '../../output/output.js'
import { Reporter } from '../../output/reporter.js'
import { orDash, tableOf } from '../../output/table.js'
import { hintAtWildcards } from '../../output/wildcards.js'
import { addCommand } from '../../program/command.js'
import { type GlobalOptions, parseCount } from '../../program/options.js'
import { filtersArgument, globalsWithFilters } from './topic-arguments.js'

const HEAD = ['OFFSET', 'TIME', 'TOPIC', 'KEY', 'VALUE']
/** Approximate width of the other columns on a terminal. */
const OTHER_COLUMNS = 56
const VALUE_COLUMNS_MIN = 20
const COLUMNS_DEFAULT = 80
/**
 * Maximum number of rows in one table. A longer list is printed as several tables, so that output begins at once and
 * memory stays bounded.
 */
const TABLE_ROWS_MAX = 1000

/** Adds `list`. */
export function addList(program: Command): void {
  addCommand(program, 'list', {
    uses: ['topic', 'session'],
    aliases: ['ls'],
    description: 'print the stored messages; of all topics without --topic',
    summary: 'print the stored messages',
    needs: 'subscribe to the topics',
    help: `
Examples:
  gomqctl list                                            all stored messages
  gomqctl list orders --last 10                           the newest ten
  gomqctl -t 'orders/+' list --json | jq .value
  gomqctl -t A list | cut -f 5                            offset, time, topic, key, value

A terminal gets a table with the ids of jobs, a pipe gets five tab-separated fields.
`,
  })
    .addArgument(filtersArgument())
    .option('--last <count>', 'print only the newest messages, in the order of the log', parseCount)
    .addOption(jobIdsOption())
    .action((filters: string[], options: JobIdsOptions & { readonly last?: number }, command: Command) =>
      list(globalsWithFilters(command, filters), showsJobIds(options), options.last),
    )
}

/** Prints the stored messages: a table on a terminal, tab-separated fields in a pipe, or JSON. */
async function list(options: GlobalOptions, hasJobIds: boolean, last: number | undefined): Promise<void> {
  const reporter = new Reporter(process.stderr, options.quiet)
  const filters = options.topic.length > 0 ? options.topic : ['#']
  hintAtWildcards(filters, reporter)
  await withBroker(withoutSession(options), reporter, async (mq) => {
    const read = (from: SubscribeFrom) => mq.subscribe(filters, { qos: 0, from, untilEnd: true })
    const subscription = await (last === undefined ? read('earliest') : lastMessages(read, last))
    const output = new Output(process.stdout, () => void subscription.close().catch(() => {}))
    const messages = readable(subscription, reporter)
    const isTable = process.stdout.isTTY && !options.json
    const printing = isTable ? printTables(messages, output) : printLines(messages, output, options.json, hasJobIds)
    const count = await printing.finally(() => output.flush())
    if (count === 0) reporter.hint(`nothing is stored in ${filters.join(', ')}`)
  })
}

async function printLines(
  messages: AsyncIterable<Message>,
  output: Output,
  isJson: boolean,
  hasJobIds: boolean,
): Promise<number> {
  const fieldsOf = hasJobIds ? rowWithJobId : toRow
  let count = 0
  for await (const message of messages) {
    count++
    const line = isJson ? formatMessage(message, 'json') : `${fieldsOf(message, Number.POSITIVE_INFINITY).join('\t')}\n`
    const drained = output.write(line)
    if (drained !== undefined) await drained
  }
  return count
}

/** Prints the messages as tables, and returns their number. */
export async function printTables(messages: AsyncIterable<Message>, output: Output): Promise<number> {
  // `columns` is 0 for a terminal that does not report its width.
  const width = Math.max(VALUE_COLUMNS_MIN, (process.stdout.columns || COLUMNS_DEFAULT) - OTHER_COLUMNS)
  let count = 0
  let rows: string[][] = []
  const printTable = async () => {
    const head = rows.some((row) => row.length > HEAD.length) ? [...HEAD, 'JOB'] : HEAD
    const cells = rows.map((row) => head.map((_, i) => orDash(row[i] ?? '')))
    await output.write(`${tableOf(head, cells)}\n`)
    rows = []
  }
  try {
    for await (const message of messages) {
      count++
      if (rows.push(rowWithJobId(message, width)) === TABLE_ROWS_MAX) await printTable()
    }
  } finally {
    if (rows.length > 0) await printTable()
  }
  return count
}

function rowWithJobId(message: Message, valueWidth: number): string[] {
  const id = message.headers?.[JOB_HEADER]
  return [...toRow(message, valueWidth), ...(typeof id === 'string' && JOB_ID_PATTERN.test(id) ? [id] : [])]
}
