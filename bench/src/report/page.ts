import { type Comparison, comparedOf } from '../compare.js'
import type { Figure } from '../figure.js'
import { barChart } from './bars.js'
import { distributionChart } from './distribution.js'
import { PROFILE_ABOUT, profileTable } from './profile-table.js'
import type { Results } from './results.js'
import { BESIDE_ABOUT, besideTable, SUMMARY_ABOUT, summaryTable } from './summary.js'
import { colourAt } from './svg.js'
import { comparisonTable, grouped, markdownTable } from './table.js'

/** Renders the results page with its charts and data. Returns the content of each file of the folder, by name. */
export function renderPage(results: Results): Map<string, string> {
  const files = new Map<string, string>([['results.json', `${JSON.stringify(results, null, 2)}\n`]])
  const { systems } = results
  const beside = besideTable(results.comparisons)
  const page = [
    '# Benchmarks',
    'This page compares the speed of GoMQ with that of other message brokers. All of them have clients for Node.js.',
    'It also compares GoMQ with the _floor_. The floor is a small relay in Node.js. It writes messages to the disk and forwards them, and does nothing else. No durable broker in Node.js can be much faster than the floor.',
    'Brokers and clients shared one machine. Another machine gives other figures. So compare the ratios, not the figures themselves. [How it is measured, and why that is fair](../../bench/README.md).',
    'The table shows how each part was measured. All systems took turns, and the page shows the median run of each. `sync` is the median time of an append of 300 bytes with `fdatasync`. `load` is the number of processes that wanted a core in the minute before the run. All figures are in [results.json](results.json).',
    markdownTable(runsOf(results.comparisons)),
    '## In short',
    SUMMARY_ABOUT,
    summaryTable(results.comparisons, systems),
    ...(beside === '' ? [] : [BESIDE_ABOUT, beside]),
    'Why GoMQ is not faster: [what bounds the speed](../internals/speed.md).',
    '## Systems',
    markdownTable(
      systems.map(({ name, version, durability, setup, missing }) => ({
        system: `\`${name}\``,
        version: missing === undefined ? version : `not measured: ${missing}`,
        'an ack means': durability,
        'set up': setup,
      })),
    ),
  ]
  for (const comparison of results.comparisons) {
    page.push(`## ${titleOf(comparison)}`, `${comparison.about[0]!.toUpperCase()}${comparison.about.slice(1)}.`)
    for (const [name, title, picture] of picturesOf(comparison, results)) {
      files.set(name, picture)
      page.push(`![${title}](${name})`)
    }
    page.push(comparisonTable(comparison, systems).trimEnd())
    if (comparison.profiles.length > 0) page.push(PROFILE_ABOUT, profileTable(comparison.profiles))
  }
  files.set('index.md', `${page.join('\n\n')}\n`)
  return files
}

/** One row per run, with the workloads that it measured. */
function runsOf(comparisons: readonly Comparison[]): Readonly<Record<string, string>>[] {
  const workloads = new Map<string, Set<string>>()
  const rows = new Map<string, Readonly<Record<string, string>>>()
  for (const { workload, run } of comparisons) {
    const { machine, args, runs } = run
    const key = JSON.stringify(run)
    workloads.set(key, (workloads.get(key) ?? new Set()).add(workload))
    rows.set(key, {
      workloads: [...workloads.get(key)!].join(', '),
      command: `\`npm run bench -- ${args}\``,
      commit: machine.commit,
      runs: `${runs}`,
      machine: `${machine.cores} x ${machine.cpu}, ${machine.memoryGiB} GiB, Node.js ${machine.node}`,
      'sync, us': grouped(machine.fdatasyncUs),
      load: machine.loadBefore === undefined ? '' : `${machine.loadBefore}`,
    })
  }
  return [...rows.values()]
}

function titleOf({ workload, messageBytes }: Comparison): string {
  return messageBytes === 0 ? workload : `${workload}, ${grouped(messageBytes)} bytes`
}

/** Lost messages in percent. */
function lossOf({ lost, messages }: Figure): string {
  return lost === 0 ? '' : `, ${Math.ceil((100 * lost) / messages)} % lost`
}

/** One chart per case of a workload: a distribution if latencies are compared, otherwise bars. */
function picturesOf(comparison: Comparison, results: Results): [name: string, title: string, picture: string][] {
  const { by, messageBytes } = comparison
  const { systems } = results
  const { machine, runs: runCount } = comparison.run
  const cases = [...new Set(comparison.figures.map(({ workload }) => workload))]
  const runs = runCount === 1 ? 'one run' : `the median of ${runCount} runs`
  const foot = `${machine.cores} x ${machine.cpu}, ${machine.memoryGiB} GiB, Node ${machine.node}, commit ${machine.commit}; clients on the same machine; ${runs}`
  const looksOf = ({ system, durability }: Figure) => ({
    label: system,
    note: durability,
    colour: colourAt(systems.findIndex(({ name }) => name === system)),
  })
  return cases.map((name) => {
    const figures = comparison.figures.filter(({ workload }) => workload === name)
    const file = `${name.replaceAll(/[^a-z0-9]+/gi, '-')}-${messageBytes}.svg`
    if (by === 'p99') {
      const title = `${name}, ${grouped(messageBytes)} bytes: latency by percentile`
      const lines = figures.map((figure) => {
        const { curve, count } = figure.latency!
        return { ...looksOf(figure), points: curve, samples: count }
      })
      return [file, title, distributionChart(title, foot, lines)]
    }
    const title =
      by === 'rate' ? `${name}, ${grouped(messageBytes)} bytes: messages a second` : `${name}: resident memory`
    const axis = by === 'rate' ? 'messages a second (linear); more is better' : 'MiB (linear); less is better'
    const bars = figures.map((figure) => {
      const value = comparedOf(figure, by)
      return { ...looksOf(figure), value, text: `${grouped(value)}${lossOf(figure)}` }
    })
    return [file, title, barChart({ title, axis, foot }, bars)]
  })
}
