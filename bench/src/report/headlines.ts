import { labelOf, measuredCases, rangeOf, roughly, syncs } from './cases.js'
import type { Results } from './results.js'
import { runsOf } from './runs.js'
import { grouped, markdownTable } from './table.js'

/** The markers before and after the table in the README. */
const BEGIN = '<!-- begin: npm run bench -- --reprint -->'
const END = '<!-- end -->'

/** What a row of the table shows. */
interface Measured {
  readonly workload: string
  /** The median rate of each system, by its name. Keys that name no system are ignored. */
  readonly rates: Readonly<Record<string, unknown>>
  /** GoMQ's lowest and highest run, if the workload keeps them. */
  readonly range?: string
}

type Reader = (results: Results) => Measured

/** The rows, by title. The list is fixed before measuring, so that it shows the losses too. */
const HEADLINES: Readonly<Record<string, Reader>> = {
  'jobs: 1,000 concurrent producers': ofCase('add 1000'),
  'jobs: 10 producers and a worker in one process': ofCase('everyday ten'),
  'jobs: one producer and a worker in one process': ofCase('everyday warm'),
  'jobs: 10 producers over a simulated network': overNetwork('ten producers'),
  'jobs: run a backlog after a restart': afterRestart('plain jobs', 'cold-backlog'),
  'messages: publish many at a time': ofCase('publish'),
  'messages: replay a backlog after a restart': (results) =>
    afterRestart('replay of a topic', results.tables['long-replay'] ? 'long-replay' : 'cold-backlog')(results),
}

/**
 * Returns the README with an updated table. Each row has GoMQ beside the fastest other broker that syncs, and the
 * fastest that does not. A row in which GoMQ was not measured is left out.
 *
 * @throws Error  if the README has no markers for the table
 */
export function withHeadlines(readme: string, results: Results): string {
  const [before, rest] = readme.split(BEGIN)
  const after = rest?.split(END)[1]
  if (after === undefined) throw new Error(`the README has no line '${BEGIN}' with '${END}' below it`)
  const rows = Object.entries(HEADLINES)
    .map(([title, read]) => rowOf(title, read(results), results))
    .filter((row) => row !== undefined)
  const shown = Object.values(HEADLINES).map((read) => read(results).workload)
  const [main, ...others] = runsOf(results, shown)
  const { runs, machine } = (main ?? runsOf(results)[0]!).run
  const messages = results.tables['long-replay']?.[0]?.['messages']
  const backlog = messages === undefined ? '' : ` The replay has ${grouped(Number(messages))} messages.`
  const subject =
    others.length === 0
      ? 'Each'
      : 'Unless its whole row was [measured separately](docs/benchmarks/index.md#method), each'
  const method = `${subject} figure is the median of ${runs} short runs, on ${machine.cores} cores (${machine.cpu}, Node.js ${machine.node}), which broker and clients share.${backlog} The best figure of a row is bold; \`-\` has no result.`
  return `${before}${BEGIN}\n\n${markdownTable(rows)}\n\n${method}\n\n${END}${after}`
}

function rowOf(title: string, { rates, range = '-' }: Measured, results: Results): Record<string, string> | undefined {
  const own = rates['gomq']
  if (typeof own !== 'number') return undefined
  const peers = results.systems
    .filter(({ name, role }) => role === 'peer' && name in rates)
    .map((peer) => ({ ...peer, rate: Number(rates[peer.name]) }))
    .toSorted((a, b) => b.rate - a.rate)
  const best = roughly(Math.max(own, ...peers.map(({ rate }) => rate)))
  const cell = (rate: number) => (roughly(rate) === best ? `**${best}**` : roughly(rate))
  const fastest = (isSynced: boolean) => {
    const peer = peers.find((each) => syncs(each) === isSynced)
    return peer === undefined ? '-' : `${cell(peer.rate)} ${labelOf(peer.name)}`
  }
  return {
    'per second': title,
    GoMQ: cell(own),
    range,
    'best other that syncs': fastest(true),
    'best other that does not': fastest(false),
  }
}

function ofCase(name: string): Reader {
  return (results) => {
    const found = measuredCases(results).find((each) => each.name === name)
    if (found === undefined) return { workload: '', rates: {} }
    const { comparison, figures, metric, own } = found
    const rates = Object.fromEntries(figures.map((figure) => [figure.system, metric.of(figure)]))
    return { workload: comparison.workload, rates, range: rangeOf(metric, own) }
  }
}

/** The table `network` has a column for each system. */
function overNetwork(work: string): Reader {
  return ({ tables }) => ({ workload: 'network', rates: tables['network']?.find((row) => row['work'] === work) ?? {} })
}

/** The tables of backlogs have a row for each peer. */
function afterRestart(work: string, workload: string): Reader {
  return ({ tables }) => {
    const rows = tables[workload]?.filter((row) => row['work'] === work) ?? []
    const peers = Object.fromEntries(rows.map(({ beside, theirs }) => [beside, theirs]))
    return { workload, rates: { ...peers, gomq: rows[0]?.['gomq'] } }
  }
}
