import { execSync, spawn } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { readAll } from '../../support/clients/read-all.js'
import { copySources } from '../../support/installing/copy-sources.js'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { finish } from '../../support/installing/packed-project.js'
import { registryEnvironment } from '../../support/installing/registry.js'
import { FREE_PORTS } from '../../support/processes/demo-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const fileOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const env = {
  ...registryEnvironment(),
  // As on Windows, where only a shell can start the commands of npm and of packages.
  NODE_OPTIONS: `--import=${fileOf('../../support/faults/only-programs.mjs')}`,
  // The same sources were just built here, so the build can come from the cache.
  TURBO_CACHE_DIR: fileOf('../../../../.turbo/cache'),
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
  expect(existsSync(join(clone, 'e2e/node_modules')), 'the libraries of tests are installed').toBe(false)
  npm.kill('SIGTERM')
  // The broker keeps this pipe open until it has ended.
  await exited
  expect(stderr).toContain('"msg":"stopped"')
})

test('in a fresh clone `npm run demo` serves the console, and a project beside it installs as the docs say', async () => {
  const directory = temporaryDirectory()
  copySources(join(directory, 'gomq'))
  const npm = spawn('npm', ['run', 'demo', '--silent', '--', ...FREE_PORTS], {
    cwd: join(directory, 'gomq'),
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let page = ''
  // The demo keeps this pipe open until it has ended.
  for await (const line of createInterface({ input: npm.stdout })) {
    const url = /^ +(http:\S+)$/.exec(line)?.[1]
    if (url === undefined) continue
    page = await (await fetch(url)).text()
    npm.kill('SIGTERM')
  }
  expect(page).toContain('GoMQ')

  const installOf = (path: string) =>
    blocksOf(readPage(path))
      .flatMap(commandsOf)
      .map(({ text }) => text)
      .filter((text) => /^npm (pack|install) /.test(text))
  expect(installOf('docs/tutorial.md')).toEqual(installOf('README.md'))
  const cwd = join(directory, 'signups')
  mkdirSync(cwd)
  for (const command of ['npm init -y', ...installOf('README.md')]) execSync(command, { cwd, env, stdio: 'pipe' })
  const program = ['--input-type=module', '--eval', "console.log(typeof (await import('gomq')).connect)"]
  expect(await finish(process.execPath, program, cwd)).toMatchObject({ code: 0, stdout: 'function\n' })
  expect(await finish('npx', ['--no-install', 'gomq', '--version'], cwd)).toMatchObject({ code: 0 })
})
