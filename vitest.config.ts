import { existsSync, readFileSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig, type Plugin } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { PROGRAMS_PATH } from './tools/test-support/src/programs.js'
import { summaryReporter } from './tools/test-support/src/summary-reporter.js'
import { packagesOf, pathsIn, testFilesOf } from './tools/test-support/src/test-files.js'
import { runsInMode, TIERS } from './tools/test-support/src/tiers.js'

// The mode selects the files: see `runsInMode`. Outside a tier, unit and contract tests run from source.

process.env['PATH'] = PROGRAMS_PATH

/**
 * Beginnings of the names of e2e tests that run on every system, as the contract suite does. The others need Linux:
 * its /proc, signals and shell, or programs such as strace and etcd.
 */
const EVERYWHERE = [
  'compression',
  'cut-points',
  'durable-subscription',
  'equal-ids',
  'groups',
  'kill-nine',
  'late-connect',
  'ledger',
  'lowered-message-limit',
  'mqtt5',
  'reconnects',
  'released-data',
  'restored-log',
  'retention',
  'take-over',
  'values',
  'wills',
]

/**
 * Node.js reads the file in NODE_EXTRA_CA_CERTS at every start, which can take longer than the rest of the start. The
 * tests start a thousand processes, and only npm needs these certificates: see `e2e/test/support/installing/registry.ts`.
 */
const withoutExtraCertificates = {
  NODE_EXTRA_CA_CERTS: '',
  TEST_REGISTRY_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] ?? '',
}

/** The folders with the longest test files, which would run alone at the end. */
const LONG =
  /\/(e2e\/test\/(smoke|full\/(cluster|released|scenarios|workers))|sim\/test|test\/nightly\/queues|engine\/test\/(nightly|full\/fuzz))\//

/** Sorts as Vitest does, but the {@link LONG} files come first. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification) => Number(!LONG.test(moduleId))
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b))
  }
}

/** Gives tests the built file in place of its source. Node.js runs it much faster than a module that Vitest makes. */
const builtCode: Plugin = {
  name: 'built-code',
  enforce: 'pre',
  async resolveId(id, importer, options) {
    const resolved = await this.resolve(id, importer, options)
    const built = resolved?.id.replace(/(\/(?:(?:packages|apps)\/[^/]+|sim))\/src\/(.+)\.ts$/, '$1/dist/$2.js')
    return built !== undefined && built !== resolved?.id && existsSync(built) ? built : resolved
  },
}

/** A campaign repeats a fault for an hour or more in one test. */
const isCampaign = process.env['GOMQ_LONG'] !== undefined

/** These limits guard against hanging. A test that a busy machine brings near them is too long: split it. */
const timeouts = (ms: number) => ({ testTimeout: isCampaign ? 0 : ms, hookTimeout: isCampaign ? 0 : ms })

const shared = {
  // Files share a process and what they import: loading it again for each takes longer than most tests. So a test
  // restores what it changes globally, and ends what it has started.
  isolate: false,
  setupFiles: ['tools/test-support/src/property-seed.ts'],
  // Tests are too short to win back the time that V8 spends on inlining.
  execArgv: ['--no-turbo-inlining'],
  ...timeouts(120_000),
  // Less than the test's own timeout, whose error names no cause.
  expect: { poll: { timeout: 100_000 } },
  // Node.js loads what is built, as it does for users.
  server: { deps: { external: [/\/dist\//] } },
}

/** For tests with real processes, of which a cluster takes a minute even alone. Variables go back by themselves. */
const e2e = { ...shared, ...timeouts(300_000), unstubEnvs: true, env: withoutExtraCertificates }

const ROOT = import.meta.dirname
const PACKAGES = packagesOf(ROOT)

/** Maps each entry point of the package in `folder` to its source file. */
function sourceAliases(folder: string) {
  const manifest = join(ROOT, folder, 'package.json')
  if (!existsSync(manifest)) return []
  const { name, exports = {} } = JSON.parse(readFileSync(manifest, 'utf8'))
  return Object.entries<{ '@gomq/source'?: string }>(exports).flatMap(([entry, { '@gomq/source': file }]) =>
    file === undefined
      ? []
      : { find: new RegExp(`^${name}${entry.slice(1)}$`), replacement: join(manifest, '..', file) },
  )
}

/**
 * Lets tests and packages import the packages' source. Vitest would pass `resolve.conditions` on to Node.js, where
 * threads and `require` cannot load TypeScript.
 */
export const FROM_SOURCE = { plugins: [], resolve: { alias: PACKAGES.flatMap(sourceAliases) } }

/** Some contract tests spy on the disk of the test broker, whose bundle has its own copy of that class. */
const UNBUNDLED_BROKER = {
  resolve: { alias: { '@gomq/broker/testing': join(ROOT, 'apps/broker/dist/node/testing/index.js') } },
}

const isLinux = process.platform === 'linux'
const CONTRACT_FOLDERS = ['e2e/test/contract', 'e2e/test/full/contract']
const isContract = (path: string) => CONTRACT_FOLDERS.some((folder) => path.startsWith(`${folder}/`))
/** Tests that download and install packages or a Helm chart, which takes minutes on a busy machine. */
const isInstall = (path: string) => /\/test\/nightly\/(installing|kubernetes)\//.test(path)
const runsHere = (path: string) => isLinux || EVERYWHERE.some((name) => path.split('/').at(-1)!.startsWith(name))

/** Whether the system has a file system in memory with plenty of space. That of a container is often tiny. */
function hasMemoryDisk(): boolean {
  if (!isLinux || !existsSync('/dev/shm')) return false
  const { bavail, bsize } = statfsSync('/dev/shm')
  return bavail * bsize > 2 * 1024 ** 3
}

/** For the unit and contract tests of the quick tier, which measure neither speed nor disks. */
const quickOptions = {
  // A broker in a test spends much of its time waiting for syncs.
  env: hasMemoryDisk() ? { TMPDIR: '/dev/shm' } : {},
}

export default defineConfig(({ mode }) => {
  const tier = TIERS.find((each) => each === mode)
  const isQuick = tier === 'quick'
  const testsOf = (...homes: string[]) => testFilesOf(ROOT, homes).filter((path) => runsInMode(path, mode))
  /** Patterns in place of a list let watch mode find new files. */
  const filesOf = (include: string[], folders: string[]) => {
    if (tier !== undefined) return { include }
    const present = folders.flatMap((folder) => pathsIn(ROOT, folder, true))
    return {
      include: folders.map((folder) => `${folder}/**/*.test.ts`),
      exclude: present.filter((path) => path.endsWith('.test.ts') && !include.includes(path)),
    }
  }
  const e2eTests = testsOf('e2e').filter((path) => !isContract(path) && !isInstall(path) && runsHere(path))
  const installs = testsOf('e2e', 'tools/docs').filter((path) => isInstall(path) && runsHere(path))
  const unitHomes = ['bench', ...PACKAGES]
  return {
    test: {
      // Keeps the transformed sources between runs.
      fsModuleCache: tier === undefined,
      // Many tests wait for other processes most of the time. `freePort` has a range of ports for each worker.
      // Turbo already tests several packages at once.
      maxWorkers: tier === undefined && process.env['TURBO_HASH'] !== undefined ? 1 : isQuick ? 5 : 4,
      sequence: { sequencer: LongFirst },
      reporters: ['default', summaryReporter(isLinux && tier !== undefined && tier !== 'quick')],
      projects: [
        {
          // Single files run from source, and so need no build.
          ...(tier === undefined ? FROM_SOURCE : { plugins: [builtCode] }),
          // As NestJS needs them.
          oxc: { decorator: { legacy: true, emitDecoratorMetadata: true } },
          test: {
            ...shared,
            ...(isQuick && quickOptions),
            name: 'unit',
            ...filesOf(
              testsOf(...unitHomes).filter((path) => !isInstall(path)),
              unitHomes.map((home) => `${home}/test`),
            ),
            setupFiles: [
              ...shared.setupFiles,
              'tools/test-support/src/quick-scrypt.ts',
              'tools/test-support/src/real-paths.ts',
            ],
          },
        },
        { plugins: [builtCode], test: { ...shared, name: 'sim', include: testsOf('sim') } },
        {
          ...(tier === undefined ? FROM_SOURCE : UNBUNDLED_BROKER),
          test: {
            ...shared,
            ...(isQuick && quickOptions),
            name: 'contract',
            ...filesOf(testsOf('e2e').filter(isContract), CONTRACT_FOLDERS),
            setupFiles: [...shared.setupFiles, 'e2e/test/support/clients/fresh-warnings.ts'],
            unstubEnvs: true,
            // The broker is in the test's process. It is slower than the test only while Vitest transforms its source.
            ...(tier !== undefined && { expect: { poll: { timeout: 20_000 } } }),
          },
        },
        { test: { ...e2e, name: 'e2e', include: e2eTests } },
        { test: { ...e2e, ...timeouts(1_200_000), name: 'installs', include: installs } },
      ],
    },
  }
})
