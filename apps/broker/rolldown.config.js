import { fileURLToPath } from 'node:url'
import { defineConfig } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'
import { buildId } from '../../tools/build-id.mjs'
import { licences } from '../../tools/licences.mjs'

const dir = 'dist/program'
const commonjs = 'dist/commonjs'

/** Libraries that fastify loads only for schemas and for `inject()`. The broker uses neither. */
const unused = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request']

/** What a broker in one file, for tests, has instead of some modules. */
const forTests = {
  // etcd's library takes longer to load than all the rest.
  'node/cluster.js': "export const joinCluster = () => { throw new Error('a broker for tests joins no cluster') }",
  // Nothing may load when the test is over.
  'node/http/late-module.js': 'export const lateModule = (load) => load',
}

function moduleForTests(id) {
  const path = id.replaceAll('\\', '/')
  return Object.entries(forTests).find(([end]) => path.endsWith(`/dist/${end}`))?.[1]
}

export default defineConfig([
  // The program as a few files, out of what `tsc` made: Node takes longer to find and load 500 files than the broker
  // takes to recover a long log. Libraries are in it but etcd3, which reads files beside its own; only a broker in a
  // cluster loads it.
  {
    input: {
      gomq: 'dist/node/main.js',
      index: 'dist/node/index.js',
      testing: 'dist/node/testing/index.js',
      // The program reads them before it loads the rest.
      'node-flags': 'dist/node/node-flags.js',
      // The cleaner looks for its thread beside itself.
      'cleaning-thread': fileURLToPath(new URL('node/cleaning-thread.js', import.meta.resolve('@gomq/storage'))),
    },
    external: ['etcd3', ...unused],
    platform: 'node',
    plugins: [licences(), buildId()],
    output: { dir, format: 'esm', chunkFileNames: '[name].js', comments: { jsdoc: false }, cleanDir: true },
  },
  // The broker for tests, as Jest loads it by default: in one file, since it has no `import()` there.
  {
    input: 'dist/node/testing/index.js',
    platform: 'node',
    plugins: [licences(), { name: 'for-tests', load: moduleForTests }],
    output: { dir: commonjs, format: 'cjs', entryFileNames: 'testing.cjs', codeSplitting: false, cleanDir: true },
  },
  {
    input: { testing: 'dist/node/testing/index.d.ts' },
    plugins: [dts({ dtsInput: true, emitDtsOnly: true, tsconfig: false, resolver: 'oxc' })],
    output: { dir: commonjs, format: 'esm', entryFileNames: 'testing.d.cts', codeSplitting: false },
  },
  // Types of the two that programs import.
  {
    input: { index: 'dist/node/index.d.ts', testing: 'dist/node/testing/index.d.ts' },
    plugins: [dts({ dtsInput: true, emitDtsOnly: true, tsconfig: false, resolver: 'oxc' })],
    output: { dir, format: 'esm' },
  },
])
