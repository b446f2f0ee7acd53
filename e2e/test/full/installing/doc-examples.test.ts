import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { isPlainCall, runPlainCall } from '../../support/clients/plain-call.js'
import {
  blocksOf,
  commandsOf,
  type DocBlock,
  type DocCommand,
  isService,
  printsOf,
} from '../../support/installing/doc-blocks.js'
import { docPages, readPage } from '../../support/installing/doc-pages.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { finish, TSC } from '../../support/installing/packed-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/**
 * Languages of blocks that only show something. Examples that a program can run are written as js, ts or sh, so that
 * this test finds them.
 */
const READ_ONLY = ['', 'json', 'toml', 'yaml', 'text', 'nginx', 'haproxy', 'python', 'sql']
/** The transcripts on this page, commands with their output, run in `gomqctl-reference.test.ts`. */
const TRANSCRIPTS = 'docs/reference/gomqctl.md'
/** These pages are printed from comments. Their blocks are signatures and parts of programs. */
const CLIENT_REFERENCE = ['docs/reference/client.md', 'docs/reference/admin-client.md']
/** Time limit for one module or command. */
const RUN_MS_MAX = 30_000
/** A command or module that waits for messages and prints nothing passes if it still runs after this time. */
const WAIT_MS = 1_500
/** How long a benchmark runs instead of the seconds that its page says. It would keep all processors busy meanwhile. */
const BENCH_DURATION = '--duration 500ms'

/** Pages whose JavaScript must also compile as TypeScript. */
const isGuide = (path: string) => path.startsWith('docs/guides/') || path === 'packages/client/README.md'

/** Pages for operators. All their commands run here, not only those of gomqctl. */
const isForOperators = (path: string) => path.startsWith('docs/operating/')

const pages = docPages()
  .filter((path) => !CLIENT_REFERENCE.includes(path))
  .map((path) => ({ path, blocks: blocksOf(readPage(path)) }))
const ran = { js: 0, sh: 0, ts: 0, compiled: 0 }
const notRun: string[] = []

const compiled = { directory: '', outcome: {} }

beforeAll(async () => {
  const project = new LinkedProject()
  compiled.directory = project.directory
  compiled.outcome = await compile(project)
})

afterAll(() => {
  rmSync(compiled.directory, { recursive: true, force: true })
  const list = notRun.map((reason) => `\n  not run: ${reason}`).join('')
  process.stdout.write(
    `doc examples: ${ran.js} js, ${ran.ts} ts and ${ran.sh} commands ran, ${ran.compiled} compiled${list}\n`,
  )
})

/** The file name of an example among all that are compiled together. */
const nameOf = (path: string, block: DocBlock, extension: string) =>
  `${path.replaceAll('/', '_')}_${block.line}.${extension}`

/** The name of an example that is a file for the next ones: it begins with `// invoice.ts`, say, and has an export. */
const fileNameOf = ({ text }: DocBlock) => (/^export /m.test(text) ? /^\/\/ (\S+)\.ts\n/.exec(text)?.[1] : undefined)

/** Gives each queue a result type, which takes plain data but not what `commit` returns. */
function withTypedQueues(text: string): string {
  const plain = 'type Plain = string | number | boolean | null | Plain[] | { [name: string]: Plain }'
  return `${text.replace(/\.queue\((?![^\n]*\b(kinds|schema)\b)/g, '.queue<any, Plain>(')}\n${plain}`
}

/** Compiles all examples in TypeScript, also those that do not run, and the JavaScript of the guides. */
async function compile(project: LinkedProject): Promise<object> {
  const source = join(project.directory, 'src')
  mkdirSync(source)
  writeFileSync(join(project.directory, 'package.json'), '{"type":"module"}')
  for (const { path, blocks } of pages)
    for (const block of blocks) {
      const { language, notRun } = block
      if (language !== 'ts' && !(language === 'js' && isGuide(path) && notRun === undefined)) continue
      writeFileSync(join(source, nameOf(path, block, 'ts')), block.text)
      if (language === 'js') writeFileSync(join(source, nameOf(path, block, 'typed.ts')), withTypedQueues(block.text))
      const name = fileNameOf(block)
      if (name !== undefined) writeFileSync(join(source, `${name}.ts`), block.text)
      ran.compiled++
    }
  const compilerOptions = {
    target: 'es2026',
    lib: ['es2026', 'esnext.disposable'],
    module: 'nodenext',
    moduleDetection: 'force',
    types: ['node'],
    strict: true,
    exactOptionalPropertyTypes: true,
    noUncheckedIndexedAccess: true,
    noPropertyAccessFromIndexSignature: true,
    noImplicitOverride: true,
    verbatimModuleSyntax: true,
    // The examples for NestJS need this option.
    experimentalDecorators: true,
    emitDecoratorMetadata: true,
    // Skips the types of other libraries. `packed-install.test.ts` checks ours.
    skipLibCheck: true,
    rootDir: 'src',
    outDir: 'out',
  }
  writeFileSync(join(project.directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['src'] }))
  return finish(process.execPath, [TSC, '-p', '.'], project.directory)
}

/** The blocks of one language that run. Counts those that are marked `not run`. */
function runnable(page: (typeof pages)[number], language: string): DocBlock[] {
  const blocks = page.blocks.filter((block) => block.language === language)
  for (const block of blocks) if (block.notRun !== undefined) notRun.push(`${page.path}:${block.line}: ${block.notRun}`)
  return blocks.filter((block) => block.notRun === undefined)
}

/** Replaces the default ports of the page by those of this broker: another program may use the default ports. */
function onPortsOf(broker: BrokerProcess, text: string): string {
  return text
    .replace(/\b(127\.0\.0\.1|localhost):9000\b/g, broker.tcp)
    .replace(/\b(127\.0\.0\.1|localhost):8000\b/g, broker.httpUrl.replace('http://', ''))
}

/** Starts an example, or saves it if it is a file for the next examples. */
function startModule(path: string, block: DocBlock, project: LinkedProject, broker: BrokerProcess) {
  const javascript =
    block.language === 'ts'
      ? readFileSync(join(compiled.directory, 'out', nameOf(path, block, 'js')), 'utf8')
      : block.text
  const name = fileNameOf(block)
  const file = join(project.directory, name === undefined ? `example-${block.line}.mjs` : `${name}.js`)
  writeFileSync(file, onPortsOf(broker, javascript))
  return name === undefined ? start([process.execPath, file], project, broker) : undefined
}

/** Expects what the comments of an example say that it prints. A service is then ended, as its user would end it. */
async function finishModule(path: string, block: DocBlock, program: ExampleProcess): Promise<void> {
  const hint = `${path}:${block.line}`
  const prints = printsOf(block.text)
  if (isService(block.text)) {
    await (prints.length > 0 ? program.untilPrinted(prints, RUN_MS_MAX) : program.untilEnded(WAIT_MS))
    expect(program.isRunning, `${hint} keeps running\n${program.stderr}`).toBe(true)
    program.signal('SIGTERM')
  }
  const { code, stdout, stderr } = await program.outcome(RUN_MS_MAX)
  expect({ hint, stderr }).toEqual({ hint, stderr: '' })
  expect(isService(block.text) ? [0, 'SIGTERM'] : [0], `${hint} ends`).toContain(code)
  for (const print of prints) expect(stdout.split('\n'), `${hint} prints what its comment says`).toContain(print)
  ran[block.language as 'js' | 'ts']++
}

async function runCommand(path: string, command: DocCommand, project: LinkedProject, broker: BrokerProcess) {
  const hint = `${path}:${command.line}: ${command.text}`
  if (/^(npx )?gomq\b/.test(command.text)) {
    expect({ hint, ...(await runBroker(command.text, project, broker)) }).toMatchObject({
      hint,
      isReady: true,
      code: 0,
    })
    ran.sh++
    return
  }
  const waits = /\bsub\b/.test(command.text) && !/--(count|timeout|exit-at-end)\b|\s-[nW]\b/.test(command.text)
  const text = onPortsOf(broker, command.text).replace(/--duration \d+s\b/, BENCH_DURATION)
  const env = { GOMQ_HTTP: broker.httpUrl, GOMQ_DATA_DIR: broker.dataDirectory }
  const outcome =
    !waits && isPlainCall(text)
      ? await runPlainCall(text, broker, { env, cwd: project.directory })
      : await start(['sh', '-c', text], project, broker).outcome(waits ? WAIT_MS : RUN_MS_MAX)
  if (waits) expect({ hint, ...outcome }).toMatchObject({ hint, code: 'timeout', stderr: '' })
  else expect({ hint, ...outcome }, outcome.stderr).toMatchObject({ hint, code: 0 })
  ran.sh++
}

/**
 * Starts a broker as a page says, but at free ports and with a data directory of its own, and stops it when it is
 * ready.
 */
async function runBroker(text: string, project: LinkedProject, { dataDirectory }: BrokerProcess) {
  const args = text.replace(/(0\.0\.0\.0|127\.0\.0\.1):\d+/g, '127.0.0.1:0').replace(/^(npx )?gomq/, 'exec gomq')
  const address = '127.0.0.1:0'
  const env = { ...environmentOf(project), GOMQ_DATA_DIR: `${dataDirectory}-of-page`, GOMQ_TCP: address }
  const child = spawn('sh', ['-c', args], {
    cwd: project.directory,
    env: { ...env, GOMQ_HTTP: address, GOMQ_MQTT: 'off' },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let stderr = ''
  let isReady = false
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
  child.stdout.on('data', (chunk: Buffer) => {
    isReady ||= chunk.toString().startsWith('gomq ready')
    child.kill()
  })
  const timer = setTimeout(() => child.kill('SIGKILL'), RUN_MS_MAX)
  const [code] = await once(child, 'close')
  clearTimeout(timer)
  rmSync(`${dataDirectory}-of-page`, { recursive: true, force: true })
  return { code, isReady, stderr }
}

const environmentOf = (project: LinkedProject) => ({
  ...process.env,
  PATH: project.bin + delimiter + process.env['PATH'],
})

function start(command: string[], project: LinkedProject, broker: BrokerProcess): ExampleProcess {
  return new ExampleProcess(command, project.directory, {
    ...environmentOf(project),
    GOMQ_CONNECT: broker.tcp,
    GOMQ_HTTP: broker.httpUrl,
    GOMQ_DATA_DIR: broker.dataDirectory,
    npm_config_yes: 'false',
    npm_config_offline: 'true',
    npm_config_update_notifier: 'false',
  })
}

test('every block has a language that runs here or that is only for reading', () => {
  for (const { path, blocks } of pages)
    for (const { language, line } of blocks)
      if (language !== 'console' || path !== TRANSCRIPTS)
        expect(['js', 'ts', 'sh', ...READ_ONLY], `${path}:${line} is marked '${language}'`).toContain(language)
})

test('every block marked as JSON is valid JSON', () => {
  for (const { path, blocks } of pages)
    for (const { language, line, text } of blocks)
      if (language === 'json') expect(() => JSON.parse(text), `${path}:${line}`).not.toThrow()
})

describe('the examples of a page run as they are written', () => {
  const isForUs = (path: string) => (block: DocBlock) =>
    ['js', 'ts'].includes(block.language) ||
    (block.language === 'sh' && (isForOperators(path) || block.text.includes('gomqctl')))
  // Most examples wait for something. At the same time they take half as long.
  test.concurrent.each(pages.filter(({ path, blocks }) => blocks.some(isForUs(path))))('in $path', async (page) => {
    const modules = [...runnable(page, 'js'), ...runnable(page, 'ts')]
    const sh = runnable(page, 'sh').filter(isForUs(page.path))
    if (modules.length + sh.length === 0) return
    await using broker = await BrokerProcess.start()
    using project = new LinkedProject()
    writeFileSync(join(project.directory, 'package.json'), '{"type":"module"}')
    const beside = new Map<DocBlock, ExampleProcess>()
    try {
      for (const block of [...modules, ...sh].sort((a, b) => a.line - b.line)) {
        if (block.language === 'sh') {
          for (const command of commandsOf(block)) await runCommand(page.path, command, project, broker)
          continue
        }
        const program = startModule(page.path, block, project, broker)
        if (program === undefined) continue
        if (block.runsBeside) beside.set(block, program)
        else await finishModule(page.path, block, program)
      }
      for (const [block, program] of beside) await finishModule(page.path, block, program)
    } finally {
      for (const program of beside.values()) program.signal('SIGKILL')
    }
  })

  test('the examples of README.md are among them', () => {
    expect(pages[0]!.path).toBe('README.md')
    expect(
      pages[0]!.blocks.filter((block) => isForUs('README.md')(block) && block.notRun === undefined).length,
    ).toBeGreaterThan(1)
  })
})

test('all examples in TypeScript, and the JavaScript of the guides with and without typed queues, compile with the strictest options', () => {
  expect(compiled.outcome).toEqual({ code: 0, stdout: '', stderr: '' })
  expect(ran.compiled).toBeGreaterThan(20)
})
