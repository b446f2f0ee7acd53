import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { defineConfig } from 'rolldown'
import { minifySync } from 'rolldown/utils'
import { dts } from 'rolldown-plugin-dts'
import { buildId } from '../../tools/build-id.mjs'
import { builtins, lazyBuiltins } from '../../tools/builtins.mjs'
import { licences } from '../../tools/licences.mjs'

const dir = 'dist/program'
const commonjs = 'dist/commonjs'
const { version, gomqctl } = JSON.parse(readFileSync(new URL('package.json', import.meta.url), 'utf8'))

/** Libraries that fastify loads only for schemas and for `inject()`. The broker uses neither. */
const unused = ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler', 'light-my-request']

/** Source code that replaces some modules in each bundle. */
const forAll = {
  // A bundled `require` runs its module at the first call, which only a broker with a schedule makes.
  'node/calendar/zone-library.js': "export const zoneLibrary = () => require('moment-timezone')",
}

/** Source code that replaces some modules in the single-file bundle of the test broker. */
const forTests = {
  ...forAll,
  // etcd's library takes longer to load than all the rest.
  'node/cluster.js': "export const joinCluster = () => { throw new Error('a broker for tests joins no cluster') }",
  // AWS's library is large, and a test has no need of a bucket.
  'node/archive/s3-store.js':
    "export function S3Store() { throw new Error('a broker for tests archives only to a folder') }",
  // The real module loads code on a timer, which could fire after the test has ended.
  'node/http/late-module.js': 'export const lateModule = (load) => load',
  // The real module reads files of the package, which a user's bundle does not have.
  'node/version.js': `export const GOMQ_VERSION = '${version}', GOMQCTL_VERSION = '${gomqctl}'`,
}

/** Jest's fake timers also stop these functions, and the libraries of the HTTP server would wait for them for ever. */
const realTimers = Object.fromEntries(
  ['process.nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'].map((name) => [
    name,
    [fileURLToPath(import.meta.resolve('@gomq/protocol/node')), name.replace('process.', '')],
  ]),
)

function replacing(modules) {
  const load = (id) => Object.entries(modules).find(([end]) => id.replaceAll('\\', '/').endsWith(`/dist/${end}`))?.[1]
  return { name: 'replacing', load }
}

/** Leaves out the {@link unused} libraries. If they were external, a user's bundler would look for them. */
function withoutUnused() {
  const empty = '\0empty'
  return {
    name: 'without-unused',
    resolveId: (id) => (unused.includes(id) ? empty : null),
    load: (id) => (id === empty ? 'module.exports = {}' : null),
  }
}

/** etcd3 reads the schema of etcd's API from files beside its own. This puts the parsed schema into the bundle. */
function etcdSchema() {
  const reading = /\(0, proto_loader_1\.loadSync\)\(`\$\{__dirname\}(.*?)`/
  return {
    name: 'etcd-schema',
    transform: {
      filter: { id: /etcd3[\\/]lib[\\/]connection-pool\.js$/ },
      handler(code, id) {
        const file = reading.exec(code)?.[1] ?? this.error('this version of etcd3 reads its schema in another way')
        const { Root } = createRequire(createRequire(id).resolve('@grpc/proto-loader'))('protobufjs')
        const schema = new Root().loadSync(join(dirname(id), file), { keepCase: true })
        return code.replace(reading, () => `proto_loader_1.fromJSON(${JSON.stringify(schema)}`)
      },
    },
  }
}

/** Shortens the local names in AWS's library, which is large, and which few brokers load. */
function smallS3() {
  const options = { module: true, mangle: { keepNames: { function: true, class: true } } }
  return {
    name: 'small-s3',
    renderChunk: (code, { name }) => (name === 's3-store' ? minifySync(`${name}.js`, code, options).code : null),
  }
}

/** Adds the entry point that bundlers choose by the condition `module`. It must be an ES module. */
function forBundlers() {
  return {
    name: 'for-bundlers',
    generateBundle() {
      const source = "export { startTestBroker, TestBroker } from './testing.cjs'\n"
      this.emitFile({ type: 'asset', fileName: 'testing.js', source })
    },
  }
}

export default defineConfig([
  // Bundles the output of `tsc` into a few files: Node takes longer to find and load 500 files than the broker takes to
  // recover a long log. All libraries are bundled, so users install none.
  {
    input: {
      gomq: 'dist/node/main.js',
      'pre-stop': 'dist/node/pre-stop.js',
      index: 'dist/node/index.js',
      testing: 'dist/node/testing/index.js',
      // `bin/gomq.js` needs this before it loads the rest of the program.
      'compile-cache': '../../packages/protocol/src/node/compile-cache.ts',
      // The cleaner expects the script of its worker thread in its own directory.
      'cleaning-thread': fileURLToPath(new URL('node/cleaning-thread.js', import.meta.resolve('@gomq/storage'))),
    },
    platform: 'node',
    plugins: [licences(), buildId(), replacing(forAll), withoutUnused(), etcdSchema(), lazyBuiltins(), smallS3()],
    output: { dir, format: 'esm', chunkFileNames: '[name].js', comments: { jsdoc: false }, cleanDir: true },
  },
  // `bin/gomq.js` loads this before it starts Node.js again, so it shares no large chunk with the program.
  {
    input: 'dist/node/node-flags.js',
    platform: 'node',
    resolve: { alias: { '@gomq/api': fileURLToPath(new URL('../../packages/api/src/units.ts', import.meta.url)) } },
    plugins: [lazyBuiltins()],
    output: { file: `${dir}/node-flags.js`, format: 'esm', comments: { jsdoc: false } },
  },
  // The test broker as CommonJS, which Jest loads by default. It is one file, because `import()` does not work there.
  {
    input: 'dist/node/testing/index.js',
    platform: 'node',
    transform: { inject: realTimers },
    plugins: [licences(), builtins(), replacing(forTests), withoutUnused(), forBundlers()],
    output: {
      dir: commonjs,
      format: 'cjs',
      entryFileNames: 'testing.cjs',
      codeSplitting: false,
      cleanDir: true,
      // Keeps this second copy of the broker small. Stacks still have names, and Node.js quotes only a short line.
      minify: { compress: true, mangle: true, codegen: { removeWhitespace: false } },
      keepNames: true,
      comments: false,
    },
  },
  {
    input: { testing: 'dist/node/testing/index.d.ts' },
    plugins: [dts({ dtsOnly: true, generator: 'oxc', tsconfig: false })],
    output: { dir: commonjs, format: 'esm', entryFileNames: 'testing.d.cts', codeSplitting: false },
  },
  // Type declarations of the two entry points that programs import.
  {
    input: { index: 'dist/node/index.d.ts', testing: 'dist/node/testing/index.d.ts' },
    plugins: [dts({ dtsOnly: true, generator: 'oxc', tsconfig: false })],
    output: { dir, format: 'esm' },
  },
])
