import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type CaseRuns, changeTable } from './report/change-table.js'
import { clearProgress, showProgress } from './report/progress.js'
import type { Results } from './report/results.js'
import { BUILD_VARIABLE } from './systems/gomq-build.js'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const MAIN = fileURLToPath(new URL('./main.js', import.meta.url))

/** The workloads with own tables that can be compared. Both builds read the log that the first run has filled. */
export const BACKLOG_WORKLOADS: readonly string[] = ['cold-backlog', 'long-replay']

/**
 * Measures the broker and the client of this checkout and of another commit in turns, both with this harness.
 * @param args  the options of each measurement
 * @returns a table that says what has changed
 * @throws Error  the commit is unknown or cannot be built, or a measurement has failed
 */
export function against(commit: string, args: readonly string[], runs: number, workDirectory: string): string {
  const builds = { before: built(commit), now: ROOT }
  const cases = new Map<string, CaseRuns>()
  const file = join(workDirectory, 'run.json')
  const hasData = args.some((arg) => /^--data-dir(=|$)/.test(arg))
  const data = hasData ? [] : ['--data-dir', join(workDirectory, 'data')]
  for (let run = 0; run < runs; run++)
    // The order changes, so that a machine which gets slower or faster favours neither.
    for (const side of run % 2 === 0 ? (['before', 'now'] as const) : (['now', 'before'] as const)) {
      showProgress(`run ${run + 1} of ${runs}: ${side === 'now' ? 'this checkout' : commit}`)
      const env = { ...process.env, [BUILD_VARIABLE]: builds[side] }
      const made = run > 0 || side === 'now' ? ['--made'] : []
      const all = [MAIN, ...args, ...data, ...made, '--runs', '1', '--json', file]
      execFileSync(process.execPath, all, { env, stdio: 'pipe' })
      for (const { name, unit, value, rssMiB = 0 } of samplesOf(JSON.parse(readFileSync(file, 'utf8')) as Results)) {
        if (typeof value !== 'number') continue
        if (!cases.has(name)) cases.set(name, { name, unit, before: [], now: [], peakMiB: { before: 0, now: 0 } })
        const { [side]: values, peakMiB } = cases.get(name)!
        values.push(value)
        peakMiB[side] = Math.max(peakMiB[side], rssMiB)
      }
    }
  clearProgress()
  return changeTable(commit, [...cases.values()])
}

/** What one run has measured in one case. */
interface Sample extends Pick<CaseRuns, 'name' | 'unit'> {
  readonly value: unknown
  readonly rssMiB?: number
}

function* samplesOf({ comparisons, tables }: Results): Generator<Sample> {
  for (const { by, figures } of comparisons)
    for (const { workload, system, messageBytes, ratePerSec, latency, serverRssMiB: rssMiB } of figures) {
      const name = `${workload}, ${system}, ${messageBytes} B`
      if (by === 'rate') yield { name, unit: 'a second', value: ratePerSec, rssMiB }
      else yield { name, unit: 'us', value: latency?.p50Us, rssMiB }
    }
  for (const [workload, rows] of Object.entries(tables))
    for (const [work, row] of new Map(rows.map((each) => [each['work'], each]))) {
      const name = `${workload}, ${work}`
      if (row['unit'] === 'ms') yield { name, unit: 'us', value: 1000 * Number(row['gomq']) }
      else yield { name, unit: 'a second', value: row['gomq'] }
      const cpuUs = row['broker CPU us']
      yield { name: `${name}, broker CPU for 1,000`, unit: 'us', value: cpuUs && 1000 * Number(cpuUs) }
    }
}

/** The directory with a build of the commit. It is kept for later runs. */
function built(commit: string): string {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: ROOT, encoding: 'utf8', stdio: 'pipe' }).trim()
  let hash: string
  try {
    hash = git('rev-parse', '--verify', '--end-of-options', `${commit}^{commit}`)
  } catch (cause) {
    throw new Error(`there is no commit '${commit}' in this repository`, { cause })
  }
  // Outside the workspace, whose tools would take its packages for their own.
  const directory = join(ROOT, 'node_modules/.cache/gomq-bench', hash)
  const mark = join(directory, '.built')
  if (existsSync(mark)) return directory
  showProgress(`building ${commit}`)
  rmSync(directory, { recursive: true, force: true })
  mkdirSync(directory, { recursive: true })
  git('clone', '--quiet', '--shared', '--no-checkout', '.', directory)
  git('-C', directory, 'checkout', '--quiet', '--detach', hash)
  execFileSync('npm', ['run', 'build'], { cwd: directory, stdio: 'pipe' })
  writeFileSync(mark, '')
  return directory
}
