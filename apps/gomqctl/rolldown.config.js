import { defineConfig } from 'rolldown'
import { licences } from '../../tools/licences.mjs'

// Bundles the program and its libraries into one file: Node starts it in half the time, and it runs from any location.
export default defineConfig({
  input: 'dist/main.js',
  platform: 'node',
  plugins: [licences()],
  output: {
    dir: 'dist',
    format: 'esm',
    entryFileNames: 'gomqctl.js',
    codeSplitting: false,
    comments: { jsdoc: false },
  },
})
