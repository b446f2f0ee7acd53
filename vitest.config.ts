import { fileURLToPath } from 'node:url'
import { configDefaults, defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { PROGRAMS_PATH } from './tools/test-support/src/programs.js'
import { summaryReporter } from './tools/test-support/src/summary-reporter.js'

// Unit tests run from source. `sim` runs the built simulator; `e2e` starts the built broker and gomqctl as processes.
// The mode `quick` has the files of `npm test`, the mode `full` has all others, and a run without a mode has both.
const source = { conditions: ['@gomq/source', 'node'] }

process.env['PATH'] = PROGRAMS_PATH

/** The unit tests of `npm run test:full`: random programs, and tests that measure memory or need other programs. */
const FULL_UNIT = [
  'packages/*/test/**/*-twin.test.ts',
  'apps/*/test/**/*-twin.test.ts',
  'packages/*/test/fuzz/**/*.test.ts',
  'apps/*/test/fuzz/**/*.test.ts',
  'packages/postgres/test/**/*.test.ts',
  'packages/storage/test/node/archive/s3-store-servers.test.ts',
  'apps/broker/test/hostile/native-input.test.ts',
  'tools/docs/test/container/container.test.ts',
  'tools/docs/test/pages/monitoring.test.ts',
]

/** The simulations of `npm run test:full`: planted bugs, clusters, and the archive. */
const FULL_SIM = ['sim/test/**/plant*.test.ts', 'sim/test/cluster/cluster.test.ts', 'sim/test/archive/*.test.ts']

/** Names of the e2e tests of `npm test`: real processes for each thing that the README claims. */
const QUICK_E2E = [
  '*model*',
  'cluster-failover',
  'console',
  'dedupe',
  'durable-subscription',
  'gomqctl-quick-start',
  'kill-nine',
  'mqtt',
  'python-worker',
  'schedules',
  'workers',
]

/**
 * Beginnings of the names of e2e tests that run on every system. The others need Linux: its /proc, signals and shell,
 * or programs such as strace and etcd.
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
  'released-client',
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

/** The tests that take longest, longest first. They start first, so that none of them runs alone at the end. */
const LONGEST = [
  'cluster-etcd',
  'packed-install',
  'chart-rollouts',
  'cluster-disks',
  'cluster-networks',
  'git-install',
  'chart-install',
  'machine-faults',
  'cluster-clocks',
  'cluster-kills',
  'released-usage',
  'cluster-recovery',
  'doc-examples',
  'cluster-failover',
  'console',
]

/**
 * Sorts as Vitest does, by project and then by a guess of how long a file takes, but puts the e2e tests that are
 * {@link LONGEST} first.
 */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId, project }: TestSpecification) => {
      const rank = LONGEST.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`))
      return rank === -1 || project.name !== 'e2e' ? LONGEST.length : rank
    }
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b))
  }
}

const shared = {
  // Files share a process and what they import: loading it again for each takes longer than most tests. So a test
  // restores what it changes globally, and ends what it has started.
  isolate: false,
  // Most e2e tests wait for other processes most of the time. `freePort` has a range of ports for each worker.
  maxWorkers: 4,
  // These limits guard against hanging, not against a busy machine.
  testTimeout: 300_000,
  hookTimeout: 300_000,
  expect: { poll: { timeout: 120_000 } },
}

/** The files of a project in a mode. @param listed  the files among `all` that belong to `listedMode` */
function filesOf(mode: string, all: string[], listedMode: string, listed: string[]) {
  const isOther = mode !== listedMode && ['quick', 'full'].includes(mode)
  return {
    include: mode === listedMode ? listed : all,
    exclude: [...configDefaults.exclude, ...(isOther ? listed : [])],
  }
}

const isLinux = process.platform === 'linux'
const e2eFiles = (names: readonly string[]) => names.map((name) => `e2e/test/**/${name}.test.ts`)
const runsHere = (name: string) => isLinux || EVERYWHERE.some((beginning) => name.startsWith(beginning))

export default defineConfig(({ mode }) => ({
  test: {
    sequence: { sequencer: LongestFirst },
    reporters: ['default', summaryReporter(mode === 'full' && isLinux)],
    projects: [
      {
        resolve: source,
        ssr: { resolve: source },
        // As NestJS needs them.
        oxc: { decorator: { legacy: true, emitDecoratorMetadata: true } },
        test: {
          ...shared,
          name: 'unit',
          ...filesOf(mode, ['{packages,apps,tools}/*/test/**/*.test.ts', 'bench/test/**/*.test.ts'], 'full', FULL_UNIT),
          setupFiles: ['tools/test-support/src/quick-scrypt.ts', 'tools/test-support/src/real-paths.ts'],
        },
      },
      {
        // The built code runs much faster than the modules that Vitest makes from source.
        resolve: {
          alias: [{ find: /^(\.\.\/)+src\//, replacement: fileURLToPath(new URL('sim/dist/', import.meta.url)) }],
        },
        test: {
          ...shared,
          name: 'sim',
          ...filesOf(mode, ['sim/test/**/*.test.ts'], 'full', FULL_SIM),
          server: { deps: { external: [/\/dist\//] } },
        },
      },
      {
        test: {
          ...shared,
          name: 'e2e',
          ...filesOf(
            mode,
            e2eFiles(isLinux ? ['*'] : EVERYWHERE.map((name) => `${name}*`)),
            'quick',
            e2eFiles(QUICK_E2E.filter(runsHere)),
          ),
          // Some tests install packages, which takes minutes on a busy machine.
          testTimeout: 1_200_000,
          hookTimeout: 1_200_000,
          // Environment variables go back by themselves.
          unstubEnvs: true,
          env: withoutExtraCertificates,
          // Node.js loads what is built, as it does for users.
          server: { deps: { external: [/\/dist\//] } },
        },
      },
    ],
  },
}))
