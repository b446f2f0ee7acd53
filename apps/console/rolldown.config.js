import { readdirSync, readFileSync } from 'node:fs'
import { OPERATIONS } from '@gomq/api'
import { defineConfig } from 'rolldown'
import { licences } from '../../tools/licences.mjs'

const read = (name) => readFileSync(new URL(`src/${name}`, import.meta.url), 'utf8')

/** The style sheets, of which a later one overrides an earlier one. */
const STYLES = [
  '../node_modules/uplot/dist/uPlot.min.css',
  ...['base', 'frame', 'forms', 'tables', 'charts', 'queues', 'messages'].map((name) => `styles/${name}.css`),
]

/** A style sheet without its comments, indentation and line breaks. */
const compact = (css) =>
  css
    .replace(/\/\*.*?\*\//gs, '')
    .replace(/\s+/g, ' ')
    .replace(/ ?([{};,]) ?|(:) /g, '$1$2')
    .replaceAll(';}', '}')

/** Puts the page, its style and the bundled scripts into one module, which the broker imports. */
function files() {
  return {
    name: 'files',
    generateBundle(_options, bundle) {
      const scripts = Object.values(bundle).filter(({ type }) => type === 'chunk')
      const all = [
        { path: '/', contentType: 'text/html; charset=utf-8', text: read('index.html').replace(/^ +/gm, '') },
        { path: '/console.css', contentType: 'text/css; charset=utf-8', text: compact(STYLES.map(read).join('')) },
        ...scripts.map(({ fileName, code, isDynamicEntry }) => ({
          path: `/${fileName}`,
          contentType: 'text/javascript; charset=utf-8',
          text: code,
          isLoadedLater: isDynamicEntry,
        })),
      ]
      const source = `export const CONSOLE_FILES = ${JSON.stringify(all)}\n`
      this.emitFile({ type: 'asset', fileName: 'files.js', source })
      this.emitFile({ type: 'asset', fileName: 'files.d.ts', source: read('files.d.ts') })
    },
  }
}

/**
 * Leaves only the operations that the page names, and of each only what a request needs, whether it has a dry run, and
 * a permission that needs a password. So the page does not load descriptions and checks.
 */
function endpointsOnly() {
  const modules = new URL('dist/modules/', import.meta.url)
  const scripts = readdirSync(modules, { recursive: true }).filter((name) => name.endsWith('.js'))
  const source = scripts.map((name) => readFileSync(new URL(name, modules), 'utf8')).join('')
  const isNamed = (name) => new RegExp(`['"]${name}['"]`).test(source)
  const rows = Object.entries(OPERATIONS)
    .filter(([name]) => isNamed(name))
    .map(([name, { method, path, isBodiless, input, permission }]) =>
      [
        name,
        method,
        path.replace(/^\/v1\//, ''),
        isBodiless && 1,
        input.dryRun && 1,
        /^(login|users)$/.exec(permission)?.[0],
      ]
        .join(' ')
        .trimEnd(),
    )
  const code = `export const OPERATIONS = Object.fromEntries(${JSON.stringify(rows.join())}.split(',').map((row) => {
    const [name, method, path, isBodiless, hasDryRun, permission] = row.split(' ')
    const input = hasDryRun ? { dryRun: true } : {}
    return [name, { method, path: path[0] === '/' ? path : '/v1/' + path, isBodiless: isBodiless ? true : undefined, input, permission }]
  }))`
  return {
    name: 'endpoints-only',
    load: { filter: { id: /api[\\/]src[\\/]operation-table\.ts$/ }, handler: () => code },
  }
}

export default defineConfig({
  input: 'dist/modules/main.js',
  platform: 'browser',
  // Keeps all that the scripts share in console.js.
  preserveEntrySignatures: false,
  // From its source, only the modules of the protocol that the page uses come into the bundle.
  resolve: { conditionNames: ['@gomq/source', 'browser', 'import', 'default'] },
  // The protocol needs it only for frames, and the page has none.
  external: ['#msgpackr'],
  plugins: [endpointsOnly(), licences(), files()],
  output: { dir: 'dist', format: 'esm', entryFileNames: 'console.js', chunkFileNames: '[name].js', minify: true },
})
