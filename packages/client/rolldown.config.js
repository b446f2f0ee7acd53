import { defineConfig } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'
import { licences } from '../../tools/licences.mjs'

const output = { dir: 'dist/commonjs', codeSplitting: false }

export default defineConfig([
  // For `import`: Node.js takes longer to find and load 70 modules than to run them. `tsc` only makes the types.
  {
    input: {
      'node/index': 'src/node/index.ts',
      'node/otel': 'src/node/otel.ts',
      // A worker's threads load this file. It must be next to the file that starts them.
      'node/thread-main': 'src/node/threads/thread-main.ts',
      'testing/index': 'src/testing/index.ts',
    },
    external: [/^@gomq\/protocol/, '@opentelemetry/api'],
    platform: 'node',
    output: { dir: 'dist', format: 'esm', chunkFileNames: 'node/[name].js', sourcemap: true },
  },
  // For `require`, for Jest, and for TypeScript's older ways of looking for types: the client and all its dependencies
  // in one file.
  {
    input: 'src/node/index.ts',
    platform: 'node',
    plugins: [licences()],
    output: { ...output, format: 'cjs', entryFileNames: 'index.cjs' },
  },
  {
    input: 'src/node/otel.ts',
    external: ['@opentelemetry/api'],
    platform: 'node',
    output: { ...output, format: 'cjs', entryFileNames: 'otel.cjs' },
  },
  {
    input: 'src/node/threads/thread-main.ts',
    platform: 'node',
    output: { ...output, format: 'cjs', entryFileNames: 'thread-main.cjs' },
  },
  // Both entry points share one file of common types: two declarations of a class with private fields are not
  // compatible.
  {
    input: { index: 'dist/node/index.d.ts', otel: 'dist/node/otel.d.ts' },
    external: ['@opentelemetry/api'],
    plugins: [dts({ dtsInput: true, emitDtsOnly: true, tsconfig: false, resolver: 'oxc' })],
    output: { dir: 'dist/commonjs', format: 'esm', entryFileNames: '[name].d.cts', chunkFileNames: 'shared.d.cts' },
  },
])
