import { spawn, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { type Finished, finish, PackedProject } from '../../support/installing/packed-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { nodeProgram } from '../../support/processes/node-program.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))
const GUIDE = readPage('docs/guides/bundling.md')
const [ESBUILD_LINE, WEBPACK_CONFIG] = blocksOf(GUIDE).map(({ text }) => text.trim())

type Format = 'CommonJS' | 'an ES module'
const FORMATS: readonly Format[] = ['CommonJS', 'an ES module']
const CLIENTS = ['@gomq/client', 'gomq']

/** A program with a traced worker, which names the handler's file as the table of the guide does. */
const programOf = (client: string, format: Format) => `
import { join } from 'node:path'
import { connect } from '${client}'
import { openTelemetry } from '${client}/otel'

async function main(url, topic) {
  const mq = await connect(url, { compression: 'deflate', hooks: [openTelemetry()], connectTimeoutMs: 60_000 })
  await mq.publish(topic, { order: 7, note: 'long enough to be compressed '.repeat(100) })
  const file = ${new RegExp(`^\\| ${format} \\| \`(.*)\``, 'm').exec(GUIDE)![1]}
  const worker = mq.worker(topic, { group: topic, from: 'earliest' }, file)
  for (const event of ['completed', 'failed'])
    worker.on(event, ({ result, error }) => {
      console.log(result ?? error)
      void worker.close()
    })
  await worker.done
  await mq.close()
}
void main(...process.argv.slice(2))
`

const handlerOf = (client: string) => `
import { GroupMessage } from '${client}'

export default (message) => (message instanceof GroupMessage ? 'invoice ' + message.value.order : 'no GroupMessage')
`

/** Loads the client with `require`, as a library of the program may do. */
const WITH_TEST_BROKER = {
  'library.cjs': "exports.connect = require('@gomq/client').connect",
  'main.js': `
import { startTestBroker } from '@gomq/broker/testing'
import { startTestBroker as ofGomq } from 'gomq/testing'
import { admin } from '@gomq/client/admin'
import { admin as adminOfGomq } from 'gomq/admin'
import { connect } from './library.cjs'

async function main() {
  for (const broker of [await startTestBroker({ http: true }), await ofGomq({ http: true, store: 'disk' })]) {
    const mq = await connect(broker.url, { connectTimeoutMs: 60_000 })
    await mq.publish('a', 'stored')
    console.log((await (await fetch(broker.httpUrl + '/v1/messages?topic=a')).json()).message_list[0].value)
    await admin(mq).policies.set('a', { maxCount: 1 })
    await adminOfGomq(mq).policies.delete('a')
    await mq.close()
    await broker[Symbol.asyncDispose]()
  }
}
void main()
`,
}

const WITH_NEST = `
import 'reflect-metadata'
import { GomqClient } from '@gomq/client'
import { GomqModule, GomqWorker } from '@gomq/nestjs'
import { Inject, Module } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'

let report: (text: string) => void

class Mailer {
  constructor(@Inject(GomqClient) readonly mq: GomqClient) {}

  @GomqWorker('mails', { group: 'mailer', from: 'earliest' })
  send(to: string) {
    report('sent to ' + to)
  }
}

@Module({ imports: [GomqModule.forRoot({ url: process.argv[2], connectTimeoutMs: 60_000 })], providers: [Mailer] })
class AppModule {}

async function main() {
  const sent = new Promise((resolve) => (report = resolve))
  const app = await NestFactory.createApplicationContext(AppModule, { logger: ['error'] })
  await app.get(Mailer).mq.publish('mails', 'ann')
  console.log(await sent)
  await app.close()
}
void main()
`

/** The paths that an entry of `files` in a package.json stands for. Its last part may begin with a `*`. */
function pathsOf(entry: string): string[] {
  const [folder = '', ending] = entry.split('/*')
  if (ending === undefined) return [entry]
  return readdirSync(join(ROOT, folder))
    .filter((name) => name.endsWith(ending))
    .map((name) => join(folder, name))
}

let tools: PackedProject
let project: LinkedProject
let broker: BrokerProcess
let count = 0

beforeAll(async () => {
  tools = new PackedProject()
  await tools.installQuickly(['esbuild@latest', 'webpack@latest'])
  project = new LinkedProject()
  // Only the files that an install from the git address has.
  const gomq = join(project.directory, 'node_modules/gomq')
  rmSync(gomq)
  const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { files: string[] }
  for (const path of ['package.json', ...files.flatMap(pathsOf)])
    cpSync(join(ROOT, path), join(gomq, path), { recursive: true })
  symlinkSync(join(tools.directory, 'node_modules/webpack'), join(project.directory, 'node_modules/webpack'))
  broker = await BrokerProcess.start()
})

afterAll(async () => {
  await broker[Symbol.asyncDispose]()
  for (const each of [tools, project]) each[Symbol.dispose]()
})

/** Writes the files of a program into a new folder of the project. */
function sourcesOf(files: Readonly<Record<string, string>>): string {
  const folder = join(project.directory, `program-${++count}`)
  mkdirSync(folder)
  for (const [name, text] of Object.entries({ 'package.json': '{"type":"module"}', ...files }))
    writeFileSync(join(folder, name), text)
  return folder
}

const workerSources = (client: string, format: Format): string =>
  sourcesOf({ 'main.js': programOf(client, format), 'invoice.js': handlerOf(client) })

/** Runs the line of the guide. A warning is a failure. */
async function esbuild(folder: string, format: Format, more: readonly string[] = []): Promise<void> {
  const [, , ...args] = ESBUILD_LINE!.split(' ')
  const flags = [...(format === 'CommonJS' ? [] : ['--format=esm']), '--log-level=warning', ...more]
  const ran = await finish(join(tools.directory, 'node_modules/.bin/esbuild'), [...args, ...flags], folder)
  expect(ran).toMatchObject({ code: 0, stderr: '' })
}

/** Runs webpack with the configuration of the guide. A warning is a failure. */
async function webpack(folder: string, format: Format, more: object): Promise<void> {
  const asModule = {
    experiments: { outputModule: true },
    output: { module: true, filename: '[name].js', library: { type: 'module' } },
  }
  const changes = JSON.stringify({ ...(format !== 'CommonJS' && asModule), ...more })
  const script = `${WEBPACK_CONFIG}
    require('webpack')({ ...module.exports, ...${changes} }, (error, stats) => {
      if (error || stats.hasErrors() || stats.hasWarnings()) console.error(error ?? stats.toString('errors-warnings'))
    })`
  writeFileSync(join(folder, 'build.cjs'), script)
  expect(await finish(process.execPath, ['build.cjs'], folder)).toMatchObject({ code: 0, stderr: '' })
}

/** Runs the bundle far from its sources and from all packages. */
function deploy(folder: string, format: Format, [runtime, ...flags]: string[] = [nodeProgram()]): Promise<Finished> {
  const target = temporaryDirectory()
  cpSync(join(folder, 'dist'), target, { recursive: true })
  rmSync(folder, { recursive: true })
  writeFileSync(join(target, 'package.json'), JSON.stringify({ type: format === 'CommonJS' ? 'commonjs' : 'module' }))
  return finish(runtime!, [...flags, 'main.js', broker.url, `jobs-${++count}`], target)
}

const printed = (stdout: string): Finished => ({ code: 0, stdout, stderr: '' })

describe.each(FORMATS)('bundled as %s', (format) => {
  test.each(CLIENTS)('by esbuild, %s has a traced worker with a handler in a file', async (client) => {
    const folder = workerSources(client, format)
    await esbuild(folder, format)
    expect(await deploy(folder, format)).toEqual(printed('invoice 7\n'))
  })

  test.each(CLIENTS)('by webpack, %s has a traced worker with a handler in a file', async (client) => {
    const folder = workerSources(client, format)
    // Minifying takes webpack most of its time.
    const minimize = isLong || (client === '@gomq/client' && format === 'CommonJS')
    await webpack(folder, format, { optimization: { minimize } })
    expect(await deploy(folder, format)).toEqual(printed('invoice 7\n'))
  })

  test.each(['--packages=external', '--external:@opentelemetry/api'])('gomq works with %s', async (flag) => {
    const folder = workerSources('gomq', format)
    await esbuild(folder, format, [flag])
    writeFileSync(join(folder, 'dist/package.json'), format === 'CommonJS' ? '{}' : '{"type":"module"}')
    const ran = await finish(nodeProgram(), ['dist/main.js', broker.url, `jobs-${++count}`], folder)
    expect(ran).toEqual(printed('invoice 7\n'))
  })

  test('the broker for tests stores messages', async () => {
    const folder = sourcesOf({ ...WITH_TEST_BROKER, 'invoice.js': '' })
    await esbuild(folder, format)
    expect(await deploy(folder, format)).toEqual(printed('stored\nstored\n'))
  })

  test('an application of NestJS has a worker', async () => {
    const tsconfig = JSON.stringify({ compilerOptions: { experimentalDecorators: true } })
    const files = { 'main.js': "import './app.ts'", 'app.ts': WITH_NEST, 'invoice.js': '', 'tsconfig.json': tsconfig }
    const folder = sourcesOf(files)
    const optional = ['@nestjs/microservices', '@nestjs/websockets', '@nestjs/platform-express', 'class-*']
    await esbuild(
      folder,
      format,
      optional.map((name) => `--external:${name}`),
    )
    expect(await deploy(folder, format)).toEqual(printed('sent to ann\n'))
  })
})

test("a handler's thread obeys --import, as loaders need it, and its errors have short stacks", async () => {
  const folder = sourcesOf({
    'main.js': programOf('@gomq/client', 'an ES module'),
    'loader.js': "globalThis.loaded = 'the loader has run'",
    'invoice.js': 'export default () => loaded + new Error().stack.slice(-1000).match(/ .gomq-thread.js/)',
  })
  const ran = await finish(nodeProgram(), ['--import', './loader.js', 'main.js', broker.url, 'loaded'], folder)
  expect(ran).toEqual(printed('the loader has run (gomq-thread.js\n'))
})

const DENO_PERMISSIONS = GUIDE.match(/--allow-\w+/g)!

describe.each([['bun'], ['deno', 'run', ...DENO_PERMISSIONS, '--no-lock']])('%s', (runtime, ...flags) => {
  const { status, stdout: version } = spawnSync(runtime, ['--version'], { encoding: 'utf8' })
  // Bun 1.3 sometimes crashes after it has ended a thread, so there the handler is a function.
  const hasThreads = runtime !== 'bun' || !/^1\.[0-3]\./.test(version)

  test.for(CLIENTS)('runs a worker of %s, bundled or not', async (client, context) => {
    if (status !== 0) context.skip(`${runtime} is not installed`)
    const folder = workerSources(client, 'an ES module')
    const withFunction = programOf(client, 'an ES module').replace(
      /const file = .*/,
      "const { default: file } = await import('./invoice.js')",
    )
    if (!hasThreads) writeFileSync(join(folder, 'main.js'), withFunction)
    const ran = await finish(runtime, [...flags, 'main.js', broker.url, `jobs-${++count}`], folder)
    expect(ran).toEqual(printed('invoice 7\n'))
    await esbuild(folder, 'an ES module')
    expect(await deploy(folder, 'an ES module', [runtime, ...flags])).toEqual(printed('invoice 7\n'))
  })

  test.for([
    ['has removed its handler', "process.off('SIGTERM', handle)"],
    ['has a handler that ends it only if it listens alone', ''],
  ])('ends a program with an open page that %s', async ([, code], context) => {
    if (status !== 0) context.skip(`${runtime} is not installed`)
    const folder = sourcesOf({
      'main.js': `
        import { connect } from '@gomq/client'
        const job = await (await connect(process.argv[2])).queue('pages').add('')
        const handle = () => process.listenerCount('SIGTERM') === 1 && process.off('SIGTERM', handle).kill(process.pid)
        process.on('SIGTERM', handle)
        await (await job.serveOutput(new Request('http://127.0.0.1/'))).body.getReader().read()
        ${code}
        process.kill(process.pid)`,
    })
    const program = spawn(runtime, [...flags, ...(runtime === 'deno' ? ['--allow-run'] : []), 'main.js', broker.url], {
      cwd: folder,
    })
    context.onTestFinished(() => void program.kill('SIGKILL'))
    await expect.poll(() => program.signalCode).toBe('SIGTERM')
  })
})
