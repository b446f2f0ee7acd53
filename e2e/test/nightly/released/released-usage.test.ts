import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { ACCEPTED_DIFFERENCES } from '../../../releases/accepted-differences.js'
import { RELEASED } from '../../../releases/versions.js'
import { isLong } from '../../support/campaign.js'
import { acceptedNames, isAccepted } from '../../support/released/accepted-differences.js'
import { unpack } from '../../support/released/release.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

/**
 * The old tests that a user could have written, by file name prefix. A release has the tests of the one before
 * unchanged, except for accepted differences, so most of them run only once.
 */
const OLD_TESTS: Readonly<Record<string, readonly string[]>> = {
  '0.1.0': ['gomqctl-connection', 'gomqctl-terminal'],
  '0.2.0': [
    ...['doc-examples', 'durable-subscription'],
    ...['gomqctl-connection', 'gomqctl-contexts', 'gomqctl-quick-start', 'gomqctl-terminal'],
  ],
  '0.3.0': ['dedupe', 'schedules', 'group-messages', 'workers'],
  '0.4.0': ['jobs-after', 'jobs-results', 'tenants', 'worker-batches'],
  '0.5.0': ['queues', 'queue-settings', 'queue-doors'],
  '0.6.0': ['queue-attempts', 'queue-commands', 'queue-kinds', 'queue-objects', 'queue-schedules'],
  '0.7.0': ['payloads', 'queue-calls', 'queue-events', 'queue-flows', 'saved-places', 'sqs.test'],
  '0.8.0': [
    ...['mistaken-calls', 'pinned-settings', 'property-names', 'queue-errors', 'saved-places'],
    ...['sqs-beside-node', 'sqs-rules', 'startable-jobs'],
  ],
  '0.9.0': [
    'checkpoints',
    'device-messages',
    'held-job-calls',
    'misspelt-filters',
    'requests',
    'saved-places',
    'typed-topics',
  ],
  '0.10.0': ['hand-overs', 'job-output', 'parent-keys', 'postponed-jobs', 'requests', 'typed-payloads', 'waiting-jobs'],
  '0.11.0': [
    ...['kept-messages', 'other-logs', 'python-package', 'queue-costs', 'requests'],
    ...['served-output', 'waiting-jobs'],
  ],
}

/** Matches the examples of old pages that are not about publishing and consuming. The others always run. */
const OTHER_PAGES = " in '(?!README|packages/client|docs/guides/(client|work-queues))"

/**
 * More tests, for every release that has them. They take minutes. The current versions of some always run, and
 * `released-gomqctl.test.ts` compares exit codes.
 */
const LONG_TESTS = [
  ...['compression', 'cut-points', 'doc-examples', 'durable-subscription', 'equal-ids', 'gomqctl', 'groups'],
  ...['kill-nine', 'late-connect', 'ledger', 'mqtt', 'reconnects', 'restored-log', 'retention', 'slow-consumer'],
  ...['slow-links', 'stop-signals', 'take-over', 'tls', 'users', 'values', 'wills'],
]

/**
 * The old tests use these files of today in place of their own: they start gomqctl faster, and follow the environment
 * of `vitest.config.ts`.
 */
const CURRENT_SUPPORT = ['clients/gomqctl.ts', 'processes/node-program.ts', 'installing/registry.ts']

/** The test files share processes, as the current tests do. */
const CONFIGURATION = `export default {
  test: {
    include: ['e2e/test/**/*.test.ts'],
    isolate: false,
    server: { deps: { external: [/\\/dist\\//] } },
    maxWorkers: 2,
    testTimeout: 300_000,
    hookTimeout: 60_000,
    expect: { poll: { timeout: 120_000 } },
  },
}`

/** Old examples must leave standard error empty. This hides one accepted difference there, so that they still run. */
const HIDE_HANDLER_ERRORS = `const { error } = console
console.error = (...args) => String(args[0]).startsWith('gomq: a handler of') || error(...args)`

/** Creates a folder that combines the tests and pages of a release with the current build. */
function layOut(version: string): string {
  const folder = temporaryDirectory()
  unpack(version, 'usage', folder)
  const link = (path: string) => symlinkSync(join(ROOT, path), join(folder, path))
  for (const path of ['node_modules', 'e2e/node_modules', 'e2e/releases', 'tools']) link(path)
  for (const parent of ['packages', 'apps'])
    for (const name of readdirSync(join(folder, parent)))
      for (const entry of readdirSync(join(ROOT, parent, name)))
        if (entry !== 'README.md') link(join(parent, name, entry))
  for (const path of CURRENT_SUPPORT) {
    const current = JSON.stringify(join(ROOT, 'e2e/test/support', path))
    // Releases before 0.3.0 have no folders in `support/`.
    const old = existsSync(join(folder, 'e2e/test/support', path)) ? path : basename(path)
    writeFileSync(join(folder, 'e2e/test/support', old), `export * from ${current}`)
  }
  writeFileSync(join(folder, 'vitest.config.js'), CONFIGURATION)
  cpSync(join(ROOT, 'tsconfig.base.json'), join(folder, 'tsconfig.base.json'))
  return folder
}

/** What vitest reports about a file: its tests, and the reason if the file could not be run. */
interface FileReport {
  readonly status: string
  readonly message: string
  readonly assertionResults: readonly { fullName: string; status: string; failureMessages: readonly string[] }[]
}

test.each(RELEASED)(
  'the tests of release %s pass unchanged',
  async (version) => {
    const folder = layOut(version)
    const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs')
    const args = ['run', '--root', folder, '--reporter=json', '--outputFile=report.json']
    const accepted = acceptedNames(version).map((name) => `${name.replace(/\W/g, '\\$&')}$`)
    // A long run includes the tests of accepted differences, which must then fail.
    if (!isLong) args.push(`--testNamePattern=^(?!.*(${[...accepted, OTHER_PAGES].join('|')}))`)
    const names = OLD_TESTS[version]
    expect(names, `the names of the old tests of release ${version} stand above`).toBeDefined()
    const prefixes = [...names!, ...(isLong ? LONG_TESTS : [])]
    const files = readdirSync(join(folder, 'e2e/test'), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.test.ts') && prefixes.some((prefix) => basename(path).startsWith(prefix)))
      .map((path) => `e2e/test/${path}`)
    const NODE_OPTIONS = version === '0.2.0' ? `--import=data:text/javascript;base64,${btoa(HIDE_HANDLER_ERRORS)}` : ''
    // Tests of release 0.1.0 expect a ready line that ends before the address for MQTT.
    const env = { ...process.env, NODE_OPTIONS, GOMQ_MQTT: 'off', TEST_PORTS: '10000-12000' }
    const child = spawn(process.execPath, [vitest, ...args, ...files], { cwd: folder, stdio: 'ignore', env })
    onTestFinished(() => void child.kill())
    await once(child, 'exit')
    const { testResults } = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as {
      testResults: readonly FileReport[]
    }
    expect(testResults.length).toBeGreaterThanOrEqual(names!.length)
    const tests = testResults.flatMap(({ assertionResults }) => assertionResults)
    expect(
      tests.map(({ status }) => status),
      'the pattern has skipped every test',
    ).toContain('passed')
    const failed = tests.filter(({ status }) => status === 'failed')
    const differences = failed.filter(({ fullName }) => !isAccepted(version, fullName))
    expect(differences.map(({ fullName, failureMessages }) => [fullName, failureMessages[0]])).toEqual([])
    const broken = testResults.filter(
      ({ status, assertionResults }) => status === 'failed' && !assertionResults.some((each) => failed.includes(each)),
    )
    expect(broken.map(({ message }) => message)).toEqual([])
    const passed = tests.filter(({ status, fullName }) => status === 'passed' && isAccepted(version, fullName))
    expect(passed, 'no difference any more; take them off the list').toEqual([])
  },
  isLong ? 3_600_000 : 600_000,
)

test('no difference from the newest release is excused by a later one', () => {
  const newest = ACCEPTED_DIFFERENCES.filter(({ releases }) => releases.includes(RELEASED.at(-1)!))
  expect(newest.filter(({ ground }) => ground === 'kept')).toEqual([])
})

test('the pages of the releases list exactly the accepted differences', () => {
  const upgrading = readFileSync(join(ROOT, 'docs/operating/upgrading.md'), 'utf8')
  const names = readdirSync(join(ROOT, 'docs/releases'))
  for (const name of names) expect(upgrading).toContain(`(../releases/${name})`)
  const sections = names.flatMap((name) => readFileSync(join(ROOT, 'docs/releases', name), 'utf8').split(/^## /m))
  for (const { line } of ACCEPTED_DIFFERENCES) expect(sections.join('')).toContain(line)
  const lines = sections
    .filter((section) => !/^(While older versions run|Feature level)/.test(section))
    .flatMap((section) => section.split('\n'))
    .filter((line) => line.startsWith('- '))
  expect(lines.length).toBeGreaterThan(10)
  for (const each of lines)
    expect(
      ACCEPTED_DIFFERENCES.some(({ line }) => each.includes(line)),
      each,
    ).toBe(true)
})
