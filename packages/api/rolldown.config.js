import { defineConfig } from 'rolldown'

// One file loads faster than 50 modules. `tsc` only generates the types.
export default defineConfig({
  input: { index: 'src/index.ts' },
  external: [/^@gomq\/protocol/],
  output: { dir: 'dist', format: 'esm' },
})
