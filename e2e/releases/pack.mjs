// Packs the programs of a release and its package for Python:
// node e2e/releases/pack.mjs <built checkout of the release> <name of the release>
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { licences } from '../../tools/licences.mjs'

const checkout = resolve(process.argv[2] ?? '')
const manifestOf = (folder) => JSON.parse(readFileSync(join(checkout, folder, 'package.json'), 'utf8'))
const { version, gomqctl } = manifestOf('apps/broker')
const target = fileURLToPath(new URL(`${process.argv[3] ?? version}/`, import.meta.url))

const require = createRequire(new URL('../../apps/broker/package.json', import.meta.url))
const { rolldown } = await import(pathToFileURL(require.resolve('rolldown')).href)
const directory = mkdtempSync(join(tmpdir(), 'gomq-release-'))
const bundle = await rolldown({
  cwd: checkout,
  input: {
    gomq: 'apps/broker/dist/node/main.js',
    'cleaning-thread': 'packages/storage/dist/node/cleaning-thread.js',
    gomqctl: 'apps/gomqctl/dist/main.js',
    client: 'packages/client/dist/node/index.js',
    embedded: 'apps/broker/dist/node/embedded-broker.js',
    postgres: 'packages/postgres/dist/index.js',
  },
  // Reads files beside its own: the tests link it.
  external: ['etcd3'],
  platform: 'node',
  plugins: [licences()],
})
await bundle.write({ dir: join(directory, 'dist/program'), format: 'esm', chunkFileNames: '[name].js', minify: true })
// The programs read their versions from the manifests above them: the broker two folders up, gomqctl one.
writeFileSync(join(directory, 'package.json'), JSON.stringify({ type: 'module', version, gomqctl }))
writeFileSync(
  join(directory, 'dist/package.json'),
  JSON.stringify({ type: 'module', version: manifestOf('apps/gomqctl').version }),
)
mkdirSync(target, { recursive: true })
const always = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--mtime=2026-01-01']
const pack = (name, folder, paths) => {
  const { status } = spawnSync('tar', ['-czf', join(target, name), ...always, '-C', folder, ...paths], {
    stdio: 'inherit',
  })
  if (status !== 0) process.exit(status ?? 1)
}
pack('program.tgz', directory, ['.'])
pack('python.tgz', join(checkout, 'packages/python'), ['--exclude=__pycache__', 'gomq'])
rmSync(directory, { recursive: true })
