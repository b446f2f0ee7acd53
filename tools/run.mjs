#!/usr/bin/env node
// The commands of the root package.json. They need only Node.js and npm, and install and build what is missing or
// outdated.
import { spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, constants, tmpdir, totalmem } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { become } from './become.mjs'
import { withBuildLock } from './build-lock.mjs'
import { buildStamp } from './build-stamp.mjs'
import { needsBuild } from './needs-build.mjs'
import { copyProgram } from './program-copy.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
// Unlike npm, pnpm passes `--` on, and Vitest ignores all that follows it.
const [command = '', ...args] = process.argv.slice(2).filter((arg) => arg !== '--')
const env = {
  ...process.env,
  PATH: join(root, 'node_modules', '.bin') + delimiter + process.env.PATH,
  TURBO_TELEMETRY_DISABLED: '1',
  DO_NOT_TRACK: '1',
  npm_config_progress: 'false',
}

/** With `start`, only the broker may write to stdout, so the output of tools goes to stderr. */
const shownOutput = ['ignore', command === 'start' ? 2 : 1, 2]

/** The compiler is a Go program. With plenty of memory, it collects its garbage less often. */
const hasMuchMemory = Math.min(totalmem(), process.constrainedMemory() || Infinity) > 12 * 1024 ** 3
const compilerEnv = hasMuchMemory ? { GOGC: '400', ...env } : env

// Tells the script `prepare` not to build during this install, because the command builds what it needs itself.
// npm prepares a git dependency with `--force`. pnpm would inherit that, and fetch the programs of all other systems.
const installEnv = { ...env, GOMQ_INSTALLING: '1', npm_config_force: 'false' }

/** `start` and `demo` run a new copy of the broker each time, so its compile cache would never be read. */
const copyEnv = { ...env, NODE_DISABLE_COMPILE_CACHE: '1' }

/**
 * The JavaScript files behind the commands of the tools. Node.js runs these everywhere; the commands are `.cmd` files
 * on Windows, which `spawn` refuses.
 */
const TOOLS = {
  biome: 'node_modules/@biomejs/biome/bin/biome',
  // npm installs the dependencies of the root package for everybody who installs GoMQ from its git address.
  knip: 'tools/tidy/node_modules/knip/bin/knip.js',
  'install-programs': 'tools/test-support/dist/install-programs.js',
  rolldown: 'apps/broker/node_modules/rolldown/bin/cli.mjs',
  tsc: 'node_modules/typescript/bin/tsc',
  turbo: 'node_modules/turbo/bin/turbo',
  vitest: 'node_modules/vitest/vitest.mjs',
}

/** Each checker of the compiler works out shared types again, so more checkers than cores only cost time. */
const CHECKERS = String(Math.min(availableParallelism(), 4))

/** The tools that check style, types and unused code. */
const CHECKS = {
  biome: { args: ['ci', '--error-on-warnings', '.'], hint: "'npm run format' mends most of it" },
  tsc: { args: ['-p', 'tsconfig.tests.json', '--checkers', CHECKERS], hint: 'the types do not fit' },
  knip: { args: ['--no-progress'], hint: 'remove what is not used, or tell knip.json where it is used' },
}

/** npm downloads these once. As dependencies they would slow down every first `npm start`. */
const STRYKER_PACKAGES = ['@stryker-mutator/core@10.3.0', '@stryker-mutator/vitest-runner@10.3.0', 'vitest@5']

/** Selects the packages that `start` and `demo` need. Users call gomqctl next, in a second terminal. */
const PROGRAM_FILTERS = ['gomq', '@gomq/broker...', 'gomqctl...', '@gomq/example-orders'].map(
  (name) => `--filter=${name}`,
)

/** The packages whose files the package `gomq` contains, with those that they depend on. */
const PACKED = ['@gomq/nestjs', '@gomq/postgres', '@gomq/broker', 'gomqctl']

/** The bundles of these packages. Each stage needs those before it. */
const BUNDLE_STAGES = [
  ['packages/protocol', 'packages/api'],
  ['packages/client', 'apps/console'],
  ['apps/broker', 'apps/gomqctl'],
]

const BROKER_FILES = ['apps/broker/package.json', 'apps/broker/bin', 'apps/broker/dist/program']

/** With the root's manifest, the copy of the demo imports `gomq` from the copy. */
const DEMO_FILES = [...BROKER_FILES, 'package.json', 'packages/client/dist/commonjs', 'examples/orders/dist']

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP']

/** What this command has installed outside the checkout, for the summary of the tests. */
const installed = []

const commands = {
  start: async () => {
    await buildPrograms()
    const copy = copyProgram(root, 'apps/broker', BROKER_FILES)
    const { missingFrom } = await import('../apps/broker/dist/program/node-flags.js')
    const missing = missingFrom({ execArgv: [], args, env: process.env })
    become([...missing.flags, join(copy, 'apps/broker/bin/gomq.js'), ...args], { ...missing.env, ...copyEnv })
  },
  dev: () => {
    if (args.length > 0) fail("'npm run dev' takes no arguments; set options as variables, such as GOMQ_TCP for --tcp")
    install()
    become([fileOf('turbo'), 'watch', 'dev', '--filter=@gomq/broker', '--ui=stream'], env)
  },
  demo: async () => {
    await buildPrograms()
    const copy = copyProgram(root, 'examples/orders', DEMO_FILES)
    become([join(copy, 'examples/orders/dist/demo/main.js'), ...args], copyEnv)
  },
  assistant: () => {
    build(['--filter=@gomq/example-assistant'], 'build:quick')
    become([join(root, 'examples/assistant/dist/main.js')], env)
  },
  build: () => build([]),
  // npm and pnpm run this after an install. npm also runs it before it packs the repository for an install from a git
  // address.
  prepare: () => {
    if (env.GOMQ_INSTALLING !== undefined) return
    // `npx gomqctl` runs this script too.
    if (env.npm_command === 'exec') return buildPrograms()
    install(['--filter=gomq', ...PACKED.map((name) => `--filter=${name}...`)])
    runTurbo(PACKED.map((name) => `--filter=${name}`))
  },
  check: () => {
    build([])
    return check(Object.keys(CHECKS))
  },
  test: async () => {
    // Runs only the files that the arguments name, of any tier, without the other checks.
    if (args.length > 0) {
      prepareNamedTests()
      return runTests([], [])
    }
    build([], 'build:quick')
    await Promise.all([check(['biome']), installPrograms('quick')])
    await runTests(
      ['--mode=quick'],
      ['passed: style', "not run: 'npm run test:full', which checks the types too, and 'npm run test:nightly'"],
    )
  },
  'test:watch': () => {
    prepareNamedTests()
    const files = args.length > 0 ? args : ['--mode=package', '--changed']
    become([fileOf('vitest'), 'watch', '--project=unit', '--project=contract', ...files], env)
  },
  // `npm test` checks the style.
  'test:full': () => runTier('full', args.length > 0 ? [] : ['tsc', 'knip']),
  'test:nightly': () => runTier('nightly', []),
  bench: () => {
    build([])
    become([join(root, 'bench/dist/main.js'), ...args], env)
  },
  sim: () => {
    build([])
    become([join(root, 'sim/dist/main.js'), ...args], env)
  },
  mutate: async () => {
    install()
    run('tsc', ['-p', 'tools/mutate'], 'the errors are above')
    const { strykerOptions } = await import(new URL('mutate/dist/mutate/src/stryker-options.js', import.meta.url))
    const file = 'tools/mutate/dist/stryker.json'
    try {
      writeFileSync(join(root, file), JSON.stringify(strykerOptions(args, root)))
    } catch (error) {
      fail(error.message)
    }
    const stryker = ['--yes', ...STRYKER_PACKAGES.map((name) => `--package=${name}`), 'stryker', 'run', file]
    finish('Stryker', 'the errors are above', npx(stryker, { env, stdio: 'inherit' }))
  },
  format: () => {
    install()
    run('biome', ['check', '--write', '.'], 'mend by hand what is listed above')
  },
}

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
const isSupported = major === 26 ? minor >= 1 : major > 26
if (!isSupported) {
  fail(
    `this is Node.js ${process.versions.node}, and GoMQ needs 26.1 or newer; install a newer Node.js and run the command again`,
  )
}
if (!Object.hasOwn(commands, command)) fail(`unknown command '${command}'; one of: ${Object.keys(commands).join(', ')}`)
await commands[command]()

/**
 * Installs the locked dependencies, unless the last install succeeded with the same lockfile and is still complete.
 * @param wanted  filters of pnpm; without any, the whole workspace
 */
function install(wanted = []) {
  // A checkout that has had a full install keeps it.
  const filters = existsSync(join(root, 'e2e/node_modules')) ? [] : wanted
  const stampFile = join(root, 'node_modules', '.gomq-installed')
  const hash = createHash('sha256').update(`${process.platform} ${process.arch}`)
  for (const file of ['package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml'])
    hash.update(readFileSync(join(root, file)))
  const stamp = [hash.digest('hex'), ...filters].join(' ')
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stamp && isLinked(filters)) return
  process.stderr.write('gomq: installing dependencies\n')
  // An interrupted install leaves no stamp, so the next command installs again.
  rmSync(stampFile, { force: true })
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  // Before npm packs the repository for a git address, npm or another version of pnpm has installed the dependencies.
  // That install ignores the locked versions, and contains the pnpm that would replace it.
  const modules = join(root, 'node_modules')
  const state = join(modules, '.modules.yaml')
  const installer = existsSync(state) && /"?packageManager"?: *"?([^\s",]+)/.exec(readFileSync(state, 'utf8'))?.[1]
  if (installer !== packageManager) {
    rmSync(modules, { recursive: true, force: true })
    // pnpm makes scripts put their temporary files into this folder.
    mkdirSync(tmpdir(), { recursive: true })
  }
  // pnpm may remove what an interrupted install left. Without this option it would ask first, which fails without a
  // terminal.
  const pnpmArgs = ['install', '--frozen-lockfile', '--reporter=append-only', '--config.confirmModulesPurge=false']
  const hint = 'is the network there? The command can be run again at any time; it goes on where this one stopped'
  finish('npx', hint, npx(['--yes', packageManager, ...pnpmArgs, ...filters], { env: installEnv, stdio: shownOutput }))
  writeFileSync(stampFile, stamp)
  installed.push('the dependencies, in the caches of npm and pnpm')
}

/** Runs npx. If npm runs this script, it is the file next to npm's own. */
function npx(npxArgs, options) {
  const file = join(dirname(process.env.npm_execpath ?? ''), 'npx-cli.js')
  if (existsSync(file)) return spawnSync(process.execPath, [file, ...npxArgs], { cwd: root, ...options })
  // On Windows only a shell can run `npx.cmd`. No argument contains a character that has a meaning in the shell.
  return spawnSync('npx', npxArgs, { cwd: root, shell: process.platform === 'win32', ...options })
}

/** Whether the installed packages still have their node_modules. With filters, looks only at those with bundles. */
function isLinked(filters) {
  const all = ['packages', 'apps'].flatMap((parent) =>
    readdirSync(join(root, parent)).map((name) => join(parent, name)),
  )
  const folders = (filters.length > 0 ? BUNDLE_STAGES.flat() : all).map((folder) => join(root, folder))
  return [root, ...folders].every((folder) => {
    if (!existsSync(join(folder, 'package.json'))) return true
    const { dependencies, devDependencies } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    return Object.keys({ ...dependencies, ...devDependencies }).every((name) =>
      existsSync(join(folder, 'node_modules', name, 'package.json')),
    )
  })
}

/** Builds what has changed. If nothing has, the cache of turbo makes this take about a second. */
function build(filters, task = 'build') {
  install()
  const stamp = buildStamp(root)
  runTurbo(filters, task)
  if (filters.length === 0) stamp.write()
}

function runTurbo(filters, task = 'build') {
  if (!existsSync(join(root, 'packages/protocol/dist'))) process.stderr.write('gomq: building\n')
  runQuietly('turbo', ['run', task, '--output-logs=errors-only', '--ui=stream', ...filters], 'the errors are above')
}

/**
 * Builds the broker, gomqctl and the demo without checking types. The compiler records that, so the next
 * {@link build} checks them.
 */
function buildPrograms() {
  const notify = () => process.stderr.write('gomq: waiting for another start, which is building\n')
  return withBuildLock(root, notify, compilePrograms)
}

async function compilePrograms() {
  install(PROGRAM_FILTERS)
  const stamp = buildStamp(root)
  if (stamp.isCurrent()) return
  process.stderr.write('gomq: building\n')
  const hint = 'the errors are above'
  // Without `--force`, the compiler would not replace output that is missing or half written.
  run('tsc', ['-b', '--noCheck', '--force', 'apps/broker', 'apps/gomqctl', 'apps/console'], hint)
  const rolldown = [fileOf('rolldown'), '-c', '--log-level=warn']
  const stdio = ['ignore', 'ignore', 'inherit']
  const bundle = (folder) => endOf(spawn(process.execPath, rolldown, { cwd: join(root, folder), env, stdio }))
  for (const stage of BUNDLE_STAGES)
    for (const result of await Promise.all(stage.map(bundle))) finish('rolldown', hint, result)
  run('tsc', ['-p', 'examples/orders', '--noCheck'], hint)
  stamp.write()
}

/** Runs some of the {@link CHECKS} at the same time. */
async function check(names) {
  const tools = names.map((file) => ({ file, hint: CHECKS[file].hint, ...startHeld(file, CHECKS[file].args) }))
  for (const { file, hint, show, ended } of tools) {
    show()
    finish(file, hint, await ended)
  }
}

/** Installs and builds what the test files in the arguments need. */
function prepareNamedTests() {
  // Turbo has built the dependencies of its task, and other tasks are reading them.
  if (env.TURBO_HASH !== undefined) return
  if (needsBuild(args, root)) build([], 'build:quick')
  else install()
}

async function runTier(tier, checks) {
  build([])
  await Promise.all([check(checks), installPrograms(tier)])
  await runTests([`--mode=${tier}`], [])
}

/** Installs the programs that the tests of a tier start. */
async function installPrograms(tier) {
  const tool = 'install-programs'
  const child = spawn(process.execPath, [fileOf(tool), tier], { cwd: root, env, stdio: ['ignore', 'pipe', 'inherit'] })
  child.stdout.on('data', (line) => installed.push(String(line).trim()))
  finish(tool, 'it needs root for packages of Debian, and micromamba for those of conda-forge', await endOf(child))
}

/** Runs Vitest, whose output ends in the summary of the tests, and adds `notes` to that summary. */
async function runTests(options, notes) {
  const { show, ended } = startHeld('vitest', ['run', ...options, ...args])
  show()
  const result = await ended
  for (const note of [...notes, `installed outside the checkout: ${installed.join('; ') || 'nothing'}`])
    process.stdout.write(`gomq: ${note}\n`)
  finish('vitest', "see the failures above; 'npm test -- <part of a file name>' runs one file", result)
}

/** Starts a tool, and holds back its output until `show` is called. */
function startHeld(tool, toolArgs) {
  const colors = process.stdout.isTTY ? { FORCE_COLOR: '1' } : {}
  const options = { cwd: root, env: { ...envOf(tool), ...colors }, stdio: ['ignore', 'pipe', 'pipe'] }
  const child = spawn(process.execPath, [fileOf(tool), ...toolArgs], options)
  for (const signal of STOP_SIGNALS) process.on(signal, () => child.kill(signal))
  let held = []
  const print = (chunk) => (held === undefined ? process.stdout.write(chunk) : held.push(chunk))
  child.stdout.on('data', print)
  child.stderr.on('data', print)
  const show = () => {
    for (const chunk of held ?? []) process.stdout.write(chunk)
    held = undefined
  }
  return { show, ended: endOf(child) }
}

function endOf(child) {
  return new Promise((resolve) => {
    child.on('error', (error) => resolve({ status: null, signal: null, error }))
    child.on('close', (status, signal) => resolve({ status, signal }))
  })
}

/** Runs a tool until it ends. If it fails, this process exits with the same code. */
function run(tool, toolArgs, hint) {
  finish(
    tool,
    hint,
    spawnSync(process.execPath, [fileOf(tool), ...toolArgs], { cwd: root, env: envOf(tool), stdio: shownOutput }),
  )
}

/** Does the same as {@link run}, but shows the output only if the tool fails. */
function runQuietly(tool, toolArgs, hint) {
  const result = spawnSync(process.execPath, [fileOf(tool), ...toolArgs], {
    cwd: root,
    env: envOf(tool),
    stdio: ['ignore', 'pipe', 'pipe'],
    maxBuffer: 256 * 1024 * 1024,
  })
  if (result.status !== 0) process.stderr.write(`${result.stdout}${result.stderr}`)
  finish(tool, hint, result)
}

function envOf(tool) {
  return tool === 'tsc' || tool === 'turbo' ? compilerEnv : env
}

function fileOf(tool) {
  return join(root, TOOLS[tool])
}

function finish(file, hint, { status, signal, error }) {
  if (error) fail(`${file} could not be started: ${error.message}`)
  if (signal !== null) process.exit(128 + constants.signals[signal])
  if (status === 0) return
  process.stderr.write(
    `gomq: 'npm ${command === 'test' || command === 'start' ? '' : 'run '}${command}' stopped: ${file} failed; ${hint}\n`,
  )
  process.exit(status)
}

function fail(message) {
  process.stderr.write(`gomq: ${message}\n`)
  process.exit(1)
}
