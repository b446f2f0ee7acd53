import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { against, BACKLOG_WORKLOADS } from './against.js'
import { type Comparison, compare, isMeant, profile } from './compare.js'
import { describeMachine } from './machine.js'
import { type Options, parseOptions, repeatable } from './options.js'
import { BESIDE_ABOUT, besideTable } from './report/beside.js'
import { REPORTED_PEERS, REPORTED_TABLES, REPORTED_WORKLOADS } from './report/cases.js'
import { PROFILE_ABOUT, profileTable } from './report/profile-table.js'
import { clearProgress, showProgress } from './report/progress.js'
import { readReported, writeReport } from './report/report-files.js'
import { type Results, toResults } from './report/results.js'
import { withReplaced } from './report/runs.js'
import { comparisonTable, grouped } from './report/table.js'
import type { Row } from './state/state-context.js'
import { STATE_WORKLOADS } from './state/state-workloads.js'
import { PEER_NAMES, systemsFor } from './systems/all.js'
import { OTHER_BUILD } from './systems/gomq-build.js'
import type { System } from './systems/system.js'
import { COMPRESSIBLE, WORKLOADS } from './workloads/all.js'

const HELP = `Usage: npm run bench -- [options]

Measures GoMQ with its defaults (fdatasync before every ack) beside the floor, an opaque relay, and beside peers, in one run.

  --workloads a,b      of: ${WORKLOADS.map(({ name }) => name).join(', ')}   (default: all)
  --peers a,b          of: ${PEER_NAMES.join(', ')}, or what these begin with; none   (default: all)
  --runs n             runs of each, in turn; the one in the middle is shown   (default: 3)
  --against commit     run GoMQ of this checkout and of that commit in turns, five times, and say what has changed
  --messages n         messages of one measurement at most          (default: 2000000)
  --message-bytes a,b  bytes of one message; the first alone in most workloads and with peers   (default: 100,1024)
  --seconds n          for which a fixed rate is kept, and others last at most   (default: 3)
  --compression how    none or deflate, of JSON messages and of GoMQ alone: publish, end-to-end, catch-up
  --time-limit sec     for one measurement                          (default: 60)
  --json file          write the results there as well
  --report             measure all workloads of docs/benchmarks, and write it and the README's table;
                       with --workloads, replace only their rows
  --reprint            write both again from docs/benchmarks/results.json, and measure nothing
  --profile            show where the time goes: another run of GoMQ and the floor, profiled
  --no-install         leave out peers that are not installed; otherwise root gets them from Debian

Workloads about what the broker keeps, which run only when they are named: ${Object.keys(STATE_WORKLOADS).join(', ')}

  --log-bytes n        bytes of the log                             (default: 10737418240)
  --entries n          entries of the state                         (default: 100000)
  --rows a,b           only the rows of features with one of these texts
  --round-trip-ms n    added to each round trip in network; even    (default: 2)
  --sync-ms n          added to each sync in network                (default: 2)
  --read-ms n          added to each read of a cold backlog         (default: 0)
  --minutes n          how long the steady load lasts               (default: 120)
  --data-dir path      keep the data there, for --made
  --made               --data-dir was filled by an earlier run
`

// The `exit` handlers kill the child processes, so signals must go through `process.exit`.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(130))

const options = orUsage(() => parseOptions(process.argv.slice(2)))
if (options.help) {
  process.stdout.write(HELP)
  process.exit(0)
}
if (options.reprint) {
  writeReport(readReported())
  process.exit(0)
}
const usual = options.report ? REPORTED_WORKLOADS : WORKLOADS.map(({ name }) => name)
const names = options.workloads ?? (options.compression ? COMPRESSIBLE : usual)
const known = [...WORKLOADS.map(({ name }) => name), ...Object.keys(STATE_WORKLOADS)]
const unknown = names.find((name) => !known.includes(name))
if (unknown !== undefined) failUsage(`there is no workload '${unknown}'; one of: ${known.join(', ')}`)

const workDirectory = fileURLToPath(new URL(`../results/${process.pid}`, import.meta.url))
mkdirSync(workDirectory, { recursive: true })
process.once('exit', () => rmSync(workDirectory, { recursive: true, force: true }))

const machine = describeMachine(workDirectory)
process.stdout.write(
  `commit ${machine.commit}, Node ${machine.node}, ${machine.cores} x ${machine.cpu}, ${machine.memoryGiB} GiB; one 300-byte append with fdatasync: ${machine.fdatasyncUs} us, ${Math.round(1e6 / machine.fdatasyncUs)} a second\n\n`,
)

if (options.against !== undefined) {
  const ofState = names.filter((name) => name in STATE_WORKLOADS)
  const refused = ofState.find((name) => !BACKLOG_WORKLOADS.includes(name))
  if (refused !== undefined) failUsage(`--against cannot run '${refused}', which has a table of its own`)
  if (ofState.length > 1) failUsage(`--against runs only one of ${BACKLOG_WORKLOADS.join(' and ')} at a time`)
  if (options.report || options.json !== undefined) failUsage('--against writes no --report and no --json')
  const args = process.argv.slice(2).filter((arg, i, all) => !/^--against(=|$)/.test(arg) && all[i - 1] !== '--against')
  const peers = options.peers === undefined ? ['--peers', 'none'] : []
  process.stdout.write(orUsage(() => against(options.against!, [...args, ...peers], options.runs, workDirectory)))
  process.exit(0)
}

const chosen = WORKLOADS.filter(({ name }) => names.includes(name))
const peers = options.peers ?? (options.report ? REPORTED_PEERS : PEER_NAMES)
const systems = chosen.length === 0 && !options.report ? [] : await systemsFor(peers).catch(failUsage)
const ofBuild = systems.filter(({ name }) => OTHER_BUILD === undefined || name.startsWith('gomq'))
const measured = options.compression ? ofBuild.filter(({ name }) => name === 'gomq') : ofBuild
const missing = new Map<string, string>()
for (const system of measured) {
  showProgress(`looking for ${system.name}`)
  const reason = system.missing(options.mayInstall)
  if (reason !== undefined) missing.set(system.name, reason)
}

const installedPeers = measured.filter(({ name, role }) => role === 'peer' && !missing.has(name))
const versions = Object.fromEntries(installedPeers.map((peer) => [peer.name, peer.version()]))
const run = { machine, args: repeatable(process.argv.slice(2)).join(' '), runs: options.runs, versions }

const tables: Record<string, readonly Row[]> = {}
for (const name of names.filter((each) => each in STATE_WORKLOADS))
  for (const entries of options.report ? REPORTED_TABLES[name]! : [options.entries])
    tables[name] = [...(tables[name] ?? []), ...(await runOnState(name, { ...options, entries }))]

const comparisons: Comparison[] = []
for (const workload of chosen) {
  for (const messageBytes of workload.hasAllSizes && !options.report
    ? options.messageBytes
    : options.messageBytes.slice(0, 1)) {
    const isFirst = messageBytes === options.messageBytes[0]
    const compared = measured.filter((system) => isMeant(workload, system) && (isFirst || system.role !== 'peer'))
    if (compared.length === 0) continue
    const contextOf = (system: System, run: string, isProfiled = false) => ({
      ...options,
      workDirectory,
      messageBytes,
      isProfiled,
      onProgress: (done: number) =>
        showProgress(`${workload.name}, ${messageBytes} B: ${system.name}, ${run}: ${grouped(done)} messages`),
    })
    const runOf = (system: System, run: number) => contextOf(system, `run ${run + 1} of ${options.runs}`)
    const found = await compare(workload, compared, missing, options.runs, runOf)
    const profiled = options.profile ? compared.filter(({ isNode }) => isNode) : []
    const profiles = await profile(workload, profiled, (system) => contextOf(system, 'profile', true))
    const comparison = { ...found, profiles, run }
    clearProgress()
    process.stdout.write(`${workload.name}, ${comparison.messageBytes} B: ${workload.about}\n\n`)
    process.stdout.write(`${comparisonTable(comparison, measured)}\n`)
    if (profiles.length > 0) process.stdout.write(`${PROFILE_ABOUT}\n\n${profileTable(profiles)}\n\n`)
    comparisons.push(comparison)
    // A run takes long, so results are saved after each workload, in case it ends early.
    saveResults()
  }
}

const beside = besideTable(comparisons)
if (beside !== '') process.stdout.write(`${BESIDE_ABOUT}\n\n${beside}\n`)

const results = saveResults()
if (options.report) writeReport(options.workloads ? orUsage(() => withReplaced(readReported(), results)) : results)
const failed = comparisons.flatMap(({ gaps }) => gaps).filter(({ reason }) => reason.startsWith('failed:'))
const hasFailedRow = Object.values(tables).some((rows) => rows.some((row) => 'failed' in row))
process.exit(failed.length > 0 || hasFailedRow ? 1 : 0)

function saveResults(): Results {
  const all = toResults({ systems: measured, missing, comparisons, tables, run })
  if (options.json !== undefined) writeFileSync(options.json, `${JSON.stringify(all, null, 2)}\n`)
  return all
}

async function runOnState(name: string, { made, ...sizes }: Options): Promise<Row[]> {
  const rows = await STATE_WORKLOADS[name]!({
    workDirectory,
    ...sizes,
    isMade: made,
    onProgress: (what, share) => showProgress(`${name}: ${what} ${Math.floor(100 * share)} %`),
  })
  clearProgress()
  process.stdout.write(`${name}${made ? ', on the data of an earlier run, whose sizes count' : ''}\n`)
  console.table(rows)
  return rows
}

function orUsage<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    return failUsage(error as Error)
  }
}

function failUsage(reason: Error | string): never {
  process.stderr.write(`bench: ${reason instanceof Error ? reason.message : reason}\n`)
  process.exit(64)
}
