import { bestOf, type Comparison } from '../compare.js'
import type { Figure } from '../figure.js'
import type { Results } from './results.js'
import { markdownTable } from './table.js'

/** A row of the README's table: a way to use the client, and the benchmark case that measures it. */
interface Headline {
  readonly what: string
  /** `workload` of the figure. */
  readonly measured: string
  /** The matching case of the other brokers, if its name differs. Their clients always handle one message at a time. */
  readonly others?: string
}

/** The rows in order. For both publishing and reading, bulk calls come before the calls that most programs use. */
const HEADLINES: readonly Headline[] = [
  { what: '`publishAll` to one topic', measured: 'publish' },
  { what: '`publishAll` of objects', measured: 'objects' },
  { what: '`publishAll` to 10,000 topics', measured: 'topics' },
  { what: '`publish`, 10,000 calls under way', measured: 'promises' },
  { what: '`publish` to 10,000 topics', measured: 'topics, calls', others: 'topics' },
  { what: '`publish`, 100 tasks that await each call', measured: 'tasks' },
  { what: 'one producer, one consumer that acknowledges', measured: 'end-to-end' },
  { what: 'a worker, one message at a time', measured: 'worker 1' },
  { what: 'a worker, 10 messages at a time', measured: 'worker 10' },
  { what: 'reading stored messages in batches', measured: 'catch-up' },
  { what: 'reading them one by one with `for await`', measured: 'loop', others: 'catch-up' },
]

/** Display names of other brokers, by the prefix of their system name. */
const NAMES: Readonly<Record<string, string>> = {
  nats: 'NATS',
  redis: 'Redis',
  bullmq: 'BullMQ',
  rabbitmq: 'RabbitMQ',
}

/** The markers before and after the table in the README. */
const BEGIN = '<!-- begin: npm run bench -- --report -->'
const END = '<!-- end -->'

/**
 * Returns the README with an updated table. The table shows GoMQ's messages per second next to the best other broker
 * that syncs before it acknowledges. Cases that were not measured are omitted.
 *
 * @throws Error  if the README has no markers for the table
 */
export function withHeadlines(readme: string, { comparisons, systems }: Results): string {
  const [before, rest] = readme.split(BEGIN)
  const after = rest?.split(END)[1]
  if (after === undefined) throw new Error(`the README has no line '${BEGIN}' with '${END}' below it`)
  const peers = new Set(systems.filter(({ role }) => role === 'peer').map(({ name }) => name))
  const machines = new Set<string>()
  const rows = HEADLINES.flatMap(({ what, measured, others = measured }) => {
    const own = find(comparisons, measured)
    if (own === undefined) return []
    const { cores, cpu, node } = own.comparison.run.machine
    machines.add(`${cores} x ${cpu}, Node.js ${node}`)
    const synced = find(comparisons, others)?.comparison.figures.filter(
      ({ workload, system, durability }) => workload === others && peers.has(system) && !durability.startsWith('none'),
    )
    const best = bestOf(synced ?? [], 'rate')
    return {
      'messages a second': what,
      GoMQ: rounded(own.figure),
      'best other broker that syncs': best === undefined ? '-' : `${rounded(best)} (${nameOf(best)})`,
    }
  })
  const conditions = `Messages of 100 bytes, synced before they are acknowledged. Broker and clients share the machine (${[...machines].join('; ')}).`
  return `${before}${BEGIN}\n\n${conditions}\n\n${markdownTable(rows)}\n\n${END}${after}`
}

/** GoMQ's figure of a case, with the smallest messages that were measured. */
function find(
  comparisons: readonly Comparison[],
  name: string,
): { readonly comparison: Comparison; readonly figure: Figure } | undefined {
  for (const comparison of comparisons.toSorted((a, b) => a.messageBytes - b.messageBytes)) {
    const figure = comparison.figures.find(({ workload, system }) => workload === name && system === 'gomq')
    if (figure !== undefined) return { comparison, figure }
  }
  return undefined
}

function rounded({ ratePerSec }: Figure): string {
  return Number(ratePerSec.toPrecision(2)).toLocaleString('en-US')
}

function nameOf({ system }: Figure): string {
  return NAMES[system.split('-')[0]!] ?? system
}
