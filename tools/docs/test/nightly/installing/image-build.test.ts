import { spawn } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { copySources } from '../../../../../e2e/test/support/installing/copy-sources.js'
import { environmentOf, instructionsOf, lastStage } from '../../../src/dockerfile.js'

const root = new URL('../../../../../', import.meta.url)
const read = (path: string) => readFileSync(new URL(path, root), 'utf8')

const dockerfile = instructionsOf(read('apps/broker/Dockerfile'))
const environment = environmentOf(dockerfile)

/** Runs a program until it ends. @returns its exit code */
function exitOf(file: string, args: readonly string[], options: object): Promise<number | null> {
  return new Promise((resolve, reject) => {
    spawn(file, args, { stdio: ['ignore', 'ignore', 'inherit'], ...options })
      .once('error', reject)
      .once('exit', resolve)
  })
}

// Installs and builds everything again, which takes most of a minute.
test('the build steps of the image make a broker that needs no other file of the repository', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the image is one of Linux')
  const directory = mkdtempSync(join(tmpdir(), 'gomq-image-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  // Replaces the paths of the image by paths where the test may write.
  const moved = (text: string) =>
    text.replaceAll('/broker/', `${directory}/broker/`).replace(/ \/broker$/, ` ${directory}/broker`)

  const context = join(directory, 'gomq')
  copySources(context)
  const build = dockerfile.find(({ name }) => name === 'RUN')!.text
  expect(await exitOf('sh', ['-c', moved(build)], { cwd: context })).toBe(0)
  renameSync(context, join(directory, 'gone'))
  const native = readdirSync(join(directory, 'broker'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => readFileSync(path).toString('latin1', 0, 4) === '\x7fELF')
  expect(native, 'the images for amd64 and arm64 get the same files').toEqual([])

  const variables = {
    PATH: process.env['PATH'],
    ...environment,
    GOMQ_DATA_DIR: join(directory, 'data'),
    GOMQ_TCP: '127.0.0.1:0',
    GOMQ_HTTP: '127.0.0.1:0',
    GOMQ_MQTT: '127.0.0.1:0',
    GOMQ_LOG_LEVEL: 'warn',
    GOMQ_INSECURE: 'true',
  }
  const [program, ...args] = JSON.parse(moved(lastStage(dockerfile, 'ENTRYPOINT')[0]!)) as string[]
  const broker = spawn(program!, args, { env: variables, stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = new Promise((resolve) => broker.once('exit', resolve))
  const ready = await new Promise<string>((resolve, reject) => {
    createInterface({ input: broker.stdout }).once('line', resolve)
    broker.once('exit', (code) => reject(new Error(`the broker ended with ${code}`)))
  })
  const http = /http=(\S+)/.exec(ready)![1]!

  const [, check] = lastStage(dockerfile, 'HEALTHCHECK')[0]!.split('CMD ')
  const [checkProgram, ...checkArgs] = JSON.parse(moved(check!)) as string[]
  const health = () => exitOf(checkProgram!, checkArgs, { env: { ...variables, GOMQ_HTTP: http } })
  expect(await health()).toBe(0)
  broker.kill('SIGTERM')
  expect(await exited).toBe(0)
  expect(await health()).toBe(1)
})
