import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'

// Unit tests run from source. `sim` runs the built simulator; `e2e` starts the built broker and gomqctl as processes.
const source = { conditions: ['@gomq/source', 'module', 'node'] }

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

/** The e2e tests that take longest, longest first. They start first, so that none of them runs alone at the end. */
const LONGEST = [
  'packed-install',
  'git-install',
  'released-usage',
  'gomqctl-bench',
  'cluster-tls',
  'doc-examples',
  'released-gomqctl',
  'released-cluster',
  'fresh-clone',
  'cluster-failover',
  'cluster-recovery',
  'retention',
  'machine-faults',
  'released-data',
  'gomqctl-reference',
  'restored-log',
]

/** Sorts as Vitest does, which guesses by size how long a file takes, but puts the {@link LONGEST} first. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification) => {
      const rank = LONGEST.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`))
      return rank === -1 ? LONGEST.length : rank
    }
    return (await super.sort(files)).sort((a, b) => rankOf(a) - rankOf(b))
  }
}

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    projects: [
      {
        resolve: source,
        ssr: { resolve: source },
        // As NestJS needs them.
        oxc: { decorator: { legacy: true, emitDecoratorMetadata: true } },
        test: {
          name: 'unit',
          include: [
            'packages/*/test/**/*.test.ts',
            'apps/*/test/**/*.test.ts',
            'bench/test/**/*.test.ts',
            'tools/*/test/**/*.test.ts',
          ],
          setupFiles: ['tools/test-support/src/quick-scrypt.ts'],
          // Files share a process and what they import: loading it again for each takes longer than most tests. So a
          // test restores what it changes globally, and ends what it has started.
          isolate: false,
          // Guards against hanging, not against a busy machine.
          testTimeout: 300_000,
          // On two cores the default is one, and the unit tests would go on alone after the others.
          maxWorkers: '100%',
        },
      },
      {
        // The built code runs much faster than the modules that Vitest makes from source.
        resolve: {
          alias: [{ find: /^(\.\.\/)+src\//, replacement: fileURLToPath(new URL('sim/dist/', import.meta.url)) }],
        },
        test: {
          name: 'sim',
          include: ['sim/test/**/*.test.ts'],
          isolate: false,
          server: { deps: { external: [/\/dist\//] } },
          testTimeout: 300_000,
          maxWorkers: '100%',
        },
      },
      {
        test: {
          name: 'e2e',
          include:
            process.platform === 'linux'
              ? ['e2e/test/**/*.test.ts']
              : EVERYWHERE.map((name) => `e2e/test/**/${name}*.test.ts`),
          // As with unit tests; environment variables go back by themselves.
          isolate: false,
          unstubEnvs: true,
          env: withoutExtraCertificates,
          // Node.js loads what is built, as it does for users.
          server: { deps: { external: [/\/dist\//] } },
          // Most wait for other processes most of the time. More at once would disturb those that measure time.
          maxWorkers: 3,
          sequence: { groupOrder: 1 },
          testTimeout: 300_000,
          hookTimeout: 60_000,
        },
      },
    ],
  },
})
