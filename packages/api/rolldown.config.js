import { defineConfig } from 'rolldown'

// One file loads faster than 50 modules. `tsc` only generates the types.
export default defineConfig({
  input: { internal: 'src/internal.ts' },
  external: [/^@gomq\/protocol/],
  output: { dir: 'dist', format: 'esm' },
})
