import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Reports whether the programs of `npm start` and `npm run demo` were built from the present sources. It says nothing
 * about types, and turbo never reads it. Make the stamp before a build, so that an edit during the build outdates it.
 */
export function buildStamp(root) {
  const file = join(root, 'node_modules/.gomq-built')
  const entriesOf = (folder) => readdirSync(folder).map((name) => join(folder, name))
  const folders = [
    ...entriesOf(join(root, 'packages')),
    ...entriesOf(join(root, 'apps')),
    join(root, 'examples/orders'),
  ]
  const isInput = (path) => /[\\/](src|package\.json|pnpm-lock\.yaml|tsconfig[\w.]*|rolldown\.config\.js)$/.test(path)
  const inputs = fingerprint([
    ...[root, ...folders].filter(isFolder).flatMap(entriesOf).filter(isInput),
    ...entriesOf(join(root, 'tools')).filter((path) => path.endsWith('.mjs')),
  ])
  // The output counts too: another build may have replaced it, or was interrupted.
  const stamp = () => `${inputs} ${fingerprint(folders.map((folder) => join(folder, 'dist')).filter(existsSync))}`
  return {
    isCurrent: () => existsSync(file) && readFileSync(file, 'utf8') === stamp(),
    write: () => writeFileSync(file, stamp()),
  }
}

function isFolder(path) {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false
}

/** A hash of the name, size and time of each file in these files and folders. */
function fingerprint(paths) {
  const hash = createHash('sha256')
  const add = (path) => {
    const stats = statSync(path, { throwIfNoEntry: false })
    if (stats?.isDirectory()) for (const name of readdirSync(path).sort()) add(join(path, name))
    else hash.update(`${path} ${stats?.size} ${stats?.mtimeMs}\n`)
  }
  paths.forEach(add)
  return hash.digest('hex')
}
