import { defineConfig } from 'rolldown'
import { lazyBuiltins } from '../../tools/builtins.mjs'
import { licences } from '../../tools/licences.mjs'

export default defineConfig([
  // msgpackr is bundled into this package. As a dependency it would bring a native add-on and an install script, and
  // GoMQ needs neither.
  {
    input: { msgpackr: 'msgpackr/pack' },
    platform: 'node',
    plugins: [licences()],
    output: { dir: 'dist/msgpackr', format: 'esm', cleanDir: true },
  },
  // Node.js takes longer to find and load 70 modules than to run them, so each entry point is one file. `tsc` only
  // generates the types. These files also hold what we use of the small libraries.
  {
    input: {
      index: 'src/index.ts',
      'node/index': 'src/node/index.ts',
      'testing/index': 'src/testing/index.ts',
    },
    external: ['#msgpackr'],
    // An inlined constant leaves an empty import of its chunk behind, of which the esbuild of users warns.
    optimization: { inlineConst: false },
    platform: 'node',
    // The `main` of jsonc-parser loads its parts in a way that no bundler can follow.
    resolve: { mainFields: ['module', 'main'] },
    // No library is imported for a side effect, so their unused modules are left out.
    treeshake: { moduleSideEffects: [{ test: /node_modules/, sideEffects: false }] },
    plugins: [licences(), lazyBuiltins()],
    output: { dir: 'dist', format: 'esm', chunkFileNames: 'shared/[name].js' },
  },
])
