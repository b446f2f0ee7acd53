import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { readAll } from '../support/clients/read-all.js'
import { copySources } from '../support/installing/copy-sources.js'
import { finish } from '../support/installing/packed-project.js'
import { registryEnvironment } from '../support/installing/registry.js'
import { temporaryDirectory } from '../support/temporary-directory.js'

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const env = {
  ...registryEnvironment(),
  // As on Windows, where only a shell can start the commands of npm and of packages.
  NODE_OPTIONS: `--import=${fileOf('../support/faults/only-programs.mjs')}`,
  // The same sources were just built here, so the build can come from the cache.
  TURBO_CACHE_DIR: fileOf('../../../.turbo/cache'),
}

test('in a fresh clone `npm start` runs a broker that `npx gomqctl` reaches, and SIGTERM to npm stops it', async () => {
  const directory = temporaryDirectory()
  const clone = join(directory, 'gomq')
  copySources(clone)
  const flags = ['--data-dir', join(directory, 'data'), '--tcp', '127.0.0.1:0', '--http', 'off']
  const npm = spawn('npm', ['start', '--silent', '--', ...flags], {
    cwd: clone,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let stderr = ''
  npm.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
  const lines = createInterface({ input: npm.stdout })
  const exited = new Promise((resolve) => lines.once('close', resolve))
  const ready = await new Promise<string>((resolve, reject) => {
    lines.once('line', resolve)
    npm.once('exit', (code) => reject(new Error(`npm start ended with ${code}:\n${stderr}`)))
  })
  expect(ready).toMatch(/^gomq ready tcp=\S+ http=off(?: mqtt=\S+)?$/)
  const tcp = /tcp=(\S+)/.exec(ready)![1]!
  const pub = ['--no-install', 'gomqctl', '--connect', tcp, '--topic', 'A', '--qos', '1', 'pub', 'hello']
  expect(await finish('npx', pub, clone)).toMatchObject({ code: 0 })
  expect(await readAll(`gomq://${tcp}`, 'A')).toEqual(['hello'])
  npm.kill('SIGTERM')
  // The broker keeps this pipe open until it has ended.
  await exited
  expect(stderr).toContain('"msg":"stopped"')
})
