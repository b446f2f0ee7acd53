import { fileURLToPath } from 'node:url'
import { defineConfig } from 'rolldown'
import { lazyBuiltins } from '../../tools/builtins.mjs'
import { licences } from '../../tools/licences.mjs'

const S3_STORE = './s3-store.js'
const output = { format: 'esm', codeSplitting: false, comments: { jsdoc: false } }

export default defineConfig([
  // Bundles the program and its libraries into one file: Node starts it in half the time, and it runs from any location.
  {
    input: 'dist/main.js',
    platform: 'node',
    plugins: [
      licences(),
      lazyBuiltins(),
      { name: 's3', resolveId: (id) => (id === S3_STORE ? { id: './s3/s3-store.js', external: true } : null) },
    ],
    makeAbsoluteExternalsRelative: false,
    output: { ...output, dir: 'dist', entryFileNames: 'gomqctl.js' },
  },
  // `bin/gomqctl.js` needs this before it loads the program.
  {
    input: '../../packages/protocol/src/node/compile-cache.ts',
    platform: 'node',
    plugins: [lazyBuiltins()],
    output: { ...output, dir: 'dist' },
  },
  // AWS's library is a file of its own, which is loaded only for an archive in a bucket.
  {
    input: fileURLToPath(new URL(`node/archive/${S3_STORE}`, import.meta.resolve('@gomq/storage'))),
    platform: 'node',
    plugins: [licences()],
    output: { ...output, dir: 'dist/s3' },
  },
])
