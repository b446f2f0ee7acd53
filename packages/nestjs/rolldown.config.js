import { defineConfig } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'

const dir = 'dist/commonjs'
const external = [/^@gomq\//, /^@nestjs\//, 'rxjs']
const entries = { index: 'dist/index', microservices: 'dist/microservices', testing: 'dist/testing/index' }
const inputs = (extension) =>
  Object.fromEntries(Object.entries(entries).map(([name, path]) => [name, `${path}.${extension}`]))

// For `require`, and for Jest. Shared code goes into a separate file, because Nest identifies providers by their class.
export default defineConfig([
  {
    input: inputs('js'),
    external,
    platform: 'node',
    output: { dir, format: 'cjs', entryFileNames: '[name].cjs', chunkFileNames: 'shared.cjs' },
  },
  {
    input: inputs('d.ts'),
    external,
    plugins: [dts({ dtsInput: true, emitDtsOnly: true, tsconfig: false, resolver: 'oxc' })],
    output: { dir, format: 'esm', entryFileNames: '[name].d.cts', chunkFileNames: 'shared.d.cts' },
  },
])
