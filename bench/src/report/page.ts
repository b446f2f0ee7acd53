import type { Comparison } from '../compare.js'
import { labelOf, measuredCases, roughly } from './cases.js'
import { CAUSES } from './causes.js'
import { chartOf } from './chart.js'
import { byInterface, overBounds } from './feature-summary.js'
import type { Results } from './results.js'
import { runsOf } from './runs.js'
import { clusterTable, summaryTable } from './summary.js'
import { grouped, markdownTable } from './table.js'

/** Renders the page of benchmarks and its charts. Returns the content of each file, by name. */
export function renderPage(results: Results): Map<string, string> {
  const { comparisons, systems, tables } = results
  const charts = measuredCases(results).flatMap((each) =>
    each.chart === undefined ? [] : { file: each.chart, ...chartOf(each, results) },
  )
  const cluster = clusterTable(results)
  const features = tables['features'] ?? []
  const slowFeatures = overBounds(features)
  const page = [
    '<!-- Generated from results.json by `npm run bench -- --reprint`. The words are in bench/src/report/. -->',
    '# Benchmarks',
    'One GoMQ broker with its defaults, beside other brokers with their Node.js clients. The systems of a row ran in turn on one [small machine](#method), which they shared with their clients. Your machine will give other figures: measure it with `gomqctl bench`.',
    '## Summary',
    'A broker _syncs_ if a message is on disk before it is acknowledged, as with GoMQ. A broker that does not can lose acknowledged messages when the power fails. More messages a second are better; less latency and memory are better. If the ranges of two systems overlap, the runs do not show which is better.',
    summaryTable(results),
    [
      "- **Producers** each add a job of 500 bytes and await that, and one worker with a concurrency of 10 returns a small result. All keep the finished jobs. BullMQ's worker has the best of three concurrencies, and pg-boss handles batches without results. Default Redis does not sync. The _mixed workload_ has 5 kinds, 3 priorities and 100 tenants, which get fair shares only in GoMQ.",
      '- **One or 10 producers** add jobs of 450 bytes, and share a process with the worker. A _cold start_ is the first 2,000 jobs after that process and the broker have started; the other rows begin after 8,000.',
      '- **1,000 publishers** send the same objects, without an id, a state or a result. Job queues do more than that, so only brokers are in the rows of messages.',
      '- **Many at a time** is `publishAll` for GoMQ, and pipelines or windows of about 1,000 messages for the others.',
      '- **A consumer** of a group has a handler that does nothing, and a producer runs beside it. So this is the cost of delivery alone, without the state of a job.',
      '- **Latency** is the time from the planned moment of a publish to its arrival at a consumer. Its chart shows the run with the median p99.',
      '- **Memory** is measured some seconds after the start.',
      ...gapsOf(comparisons),
    ].join('\n'),
    '## What limits the speed',
    CAUSES.summary,
    'To profile a workload, run `npm run bench -- --profile --peers none --workloads publish` in the repository.',
    '## Charts',
    'The _bare relay_ is a yardstick, not a product: a short Node.js program that appends bytes, syncs and forwards them, without topics or consumers to keep track of.',
    ...charts.map(({ file, title }) => `![${title}](${file})`),
    ...(cluster === ''
      ? []
      : [
          '## One broker and three',
          'A [cluster](../operating/cluster.md) acknowledges when a message is on the disks of all brokers in sync. Here three brokers and etcd share the cores and the disk of one machine, and the memory is that of all four. Separate machines share neither, but add a round trip on the network.',
          cluster,
          CAUSES.cluster,
        ]),
    ...sectionOf(
      'Over a network',
      'A simulated network and cloud disk add 2 ms to each round trip and each sync. BullMQ runs on a Redis that syncs. A _slot_ runs one job at a time, and _at most once_ is `maxAttempts: 1`. With a ratio above 1, GoMQ is better.',
      tables['network'],
      CAUSES.network,
    ),
    ...sectionOf(
      'Recovery',
      'Seconds from `kill -9` until a backlog runs at nine tenths of its earlier rate. The killed process is started again at once. BullMQ runs on a Redis that syncs.',
      tables['recovery'],
      CAUSES.recovery,
    ),
    ...sectionOf(
      'Flows and many queues',
      'New workers with a concurrency of 10 run jobs that wait already. In a chain, each job waits for the one before. The backlog was added to its queues in turn, and each queue has a worker. BullMQ runs on a Redis that syncs. With a ratio above 1, GoMQ is better.',
      tables['flows-and-queues'],
      CAUSES.flows,
    ),
    ...sectionOf(
      'Named steps',
      'Each [step](../guides/queues/steps.md) returns 100 bytes at once, and is synced before the next begins. DBOS 5 stores its steps in PostgreSQL, and starts its workflows without a queue. _Ratio_ is how many times as fast GoMQ is.',
      tables['steps'],
    ),
    ...sectionOf(
      'Python workers',
      'A worker runs a backlog of jobs of 500 bytes, whose handler returns a small result at once.',
      tables['python-workers'],
      CAUSES.python,
    ),
    ...sectionOf(
      'A backlog after a restart',
      'Each job and message of 450 bytes was stored by itself, between those of other topics, and is read by a restarted broker. The others have an easier task: they hold only that backlog, and are not restarted. BullMQ runs plain jobs on a Redis that syncs. In a long replay, the start of a new process counts less. A ratio is the median of the ratios of paired runs. The last row is a time, so a lower ratio is better.',
      [...longReplayOf(tables), ...(tables['cold-backlog'] ?? [])],
      CAUSES.backlog,
    ),
    ...sectionOf(
      'Output of jobs',
      'The jobs write 10,000 small chunks a second together, and each has one reader. One process writes and reads. Redis syncs, and has a stream for each job. Each blocking read of Redis needs a connection, and names one stream, 50 or all. _CPU_ is the time of server and clients for each chunk. The delay counts from the planned moment of a write to its reader. Less is better.',
      tables['job-output'],
      CAUSES.output,
    ),
    ...sectionOf(
      'SQS',
      'Callers send, receive and delete messages of 500 bytes in batches of ten, on a broker without users. The SDK shares the cores with the broker, so its rows include what the SDK itself costs.',
      tables['sqs'],
    ),
    ...sectionOf(
      'Memory of waiting jobs',
      'How much the server grows with jobs of 500 bytes, measured once. This includes garbage and caches, so it is more than [the limits count](../operating/sizing.md#memory).',
      tables['waiting-memory'],
    ),
    ...sectionOf(
      'A large backlog',
      'Small jobs fill a broker that has the heap and limits of a container with this memory. _Pause_ is the longest of its event loop meanwhile. Then it is killed and starts again. Producers and workers wait until it is _ready_, and counts and lists until the _first counts_. Each row is measured once.',
      [...(tables['waiting-jobs'] ?? []), ...(tables['waiting-tenants'] ?? [])],
      CAUSES.largeBacklog,
    ),
    ...sectionOf(
      'The outbox',
      '20 writers add jobs to a new PostgreSQL, each in a transaction of its own. GoMQ gets them through [its outbox](../guides/postgres.md), as messages for a group. Writers, database and workers share the cores. Each row is measured once.',
      tables['outbox'],
    ),
    ...sectionOf(
      'Ten times the work',
      "Each feature runs through each interface at a usual _size_, and at ten times that. _Ratio_ is how much longer that takes, and _pause_ is the longest of the broker's event loop meanwhile. A change is measured once, and a read three times. [results.json](results.json) has all rows.",
      byInterface(features),
      CAUSES.features,
    ),
    ...(slowFeatures.length > 0 ? ['These have a ratio above 15, or a pause above 50 ms:', tableOf(slowFeatures)] : []),
    '## Method',
    ...methodOf(results),
    markdownTable(
      systems.map(({ name, version, durability, setup }) => ({
        system: `${labelOf(name)} (\`${name}\`)`,
        version,
        sync: durability,
        settings: setup,
      })),
    ),
    '`bench/README.md` in the repository says why the comparison is fair, and has more workloads. [results.json](results.json) has every system and run, and the CPU time for each message.',
  ]
  return new Map([...charts.map(({ file, svg }) => [file, svg] as const), ['index.md', `${page.join('\n\n')}\n`]])
}

/** One line for each system and reason why it has no result, with the workloads. */
function gapsOf(comparisons: readonly Comparison[]): string[] {
  const workloads = new Map<string, string[]>()
  for (const { system, reason, workload } of comparisons.flatMap(({ gaps }) => gaps)) {
    const key = `\`${system}\` (${reason})`
    workloads.set(key, [...(workloads.get(key) ?? []), `\`${workload}\``])
  }
  return [...workloads].map(([key, names]) => `- **No result** in ${names.join(', ')}: ${key}.`)
}

/** The command, commit and machine of each run. */
function methodOf(results: Results): string[] {
  const all = runsOf(results)
  const rows = all.map(({ run: { machine, args, runs }, workloads }, i) => ({
    workloads: i > 0 ? `\`${workloads.join('`, `')}\`` : all.length > 1 ? 'all others' : 'all',
    commit: machine.commit,
    machine: `${machine.cores} x ${machine.cpu}, ${machine.memoryGiB} GiB`,
    'Node.js': machine.node,
    runs: `${runs}`,
    'sync µs': grouped(machine.fdatasyncUs),
    load: `${machine.loadBefore ?? '-'}`,
    command: `\`npm run bench -- ${args}\``,
  }))
  const otherVersions = all.flatMap(({ run: { machine, versions = {} } }) =>
    results.systems
      .filter(({ name, version }) => (versions[name] ?? version) !== version)
      .map(({ name }) => `At commit ${machine.commit}, the version of \`${name}\` was ${versions[name]}.`),
  )
  return [
    'Compare figures only within a row: all its systems were measured by one command. Unless a section says otherwise, a figure is the median of the short runs. _Sync_ is one small append with `fdatasync`, and _load_ is the load average before the start.',
    markdownTable([...rows.slice(1), rows[0]!]),
    ...otherVersions,
  ]
}

type Rows = NonNullable<Results['tables'][string]>

/** The rows of `long-replay`, in the columns of `cold-backlog`. */
function longReplayOf(tables: Results['tables']): Rows {
  return (tables['long-replay'] ?? []).map(({ messages, ...row }) => ({
    ...row,
    work: `replay of ${grouped(Number(messages))} messages`,
  }))
}

/** A section with a table, and what limits its figures; nothing if the table was not measured. */
function sectionOf(title: string, about: string, rows: Rows = [], cause?: string): string[] {
  return rows.length === 0 ? [] : [`## ${title}`, about, tableOf(rows), ...(cause === undefined ? [] : [cause])]
}

function tableOf(rows: Rows): string {
  const textOf = (cell: string | number) => (typeof cell === 'number' ? roughly(cell) : labelOf(cell))
  return markdownTable(
    rows.map((row) => Object.fromEntries(Object.entries(row).map(([name, cell]) => [labelOf(name), textOf(cell)]))),
  )
}
