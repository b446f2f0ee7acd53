import { type StdioOptions, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { parseArgs } from 'node:util'
import { PARTS, type Part, partOf } from './parts.js'
import { testFilesOf } from './test-files.js'
import { tierOf } from './tiers.js'

const TURBO = createRequire(import.meta.url).resolve('turbo/bin/turbo')

/** The script of the root package that runs the part in `TEST_PART`. */
const TASK = '//#test:part'

/** Outside a git repository, turbo would take these for inputs. */
const OUTPUT = '**/{node_modules,dist,.turbo}/**'

/** Runs parts of the full tier as tasks of turbo, whose cache remembers with which inputs each has passed. */
export class PartRunner {
  readonly #root: string
  readonly #env: NodeJS.ProcessEnv
  readonly #parts: readonly Part[]
  readonly #isForced: boolean

  /** @throws Error  `args`, the arguments of `npm run test:full`, are not valid */
  constructor(root: string, env: NodeJS.ProcessEnv, args: string[]) {
    const options = { part: { type: 'string', multiple: true }, force: { type: 'boolean' } } as const
    const { values, positionals } = parseArgs({ args, options, strict: false })
    const names = PARTS.map(({ name }) => name)
    const { part = names, force, ...others } = values
    const wanted = part.flatMap((each) => String(each).split(','))
    if (positionals.length + Object.keys(others).length > 0 || wanted.some((name) => !names.includes(name)))
      throw new Error(
        `usage: 'npm run test:full -- [--part NAME] [--force]', with the '--'. The parts are ${names.join(', ')}. For single files, use 'npm test -- FILE'`,
      )
    this.#root = root
    this.#env = env
    this.#parts = PARTS.filter(({ name }) => wanted.includes(name))
    this.#isForced = force === true
  }

  /** Runs the parts until one fails. @returns a line of summary for each part */
  run(stdio: StdioOptions = 'inherit'): { readonly lines: string[]; readonly hasPassed: boolean } {
    let hasPassed = true
    const outcomeOf = (part: Part) => {
      if (!hasPassed) return 'not run'
      const before = this.#taskOf(part)
      if (!this.#isForced && before?.cache.status === 'HIT')
        return 'skipped, because it has passed with the same inputs'
      // An earlier pass must not hide this run's failure.
      this.#forget(part)
      const startMs = performance.now()
      hasPassed = this.#turbo(part, ['--ui=stream', '--log-order=stream', '--log-prefix=none'], stdio).status === 0
      // After an edit during the run, it is unknown which content has passed.
      if (this.#taskOf(part)?.hash !== before?.hash) this.#forget(part)
      return `${hasPassed ? 'passed' : 'FAILED'} in ${Math.round((performance.now() - startMs) / 1000)} s`
    }
    const lines = this.#parts.map((part) => `part ${part.name}: ${outcomeOf(part)}`)
    return { lines, hasPassed }
  }

  /** What turbo knows of the part's present inputs; undefined if it fails. */
  #taskOf(part: Part): { readonly hash: string; readonly cache: { readonly status: string } } | undefined {
    const { status, stdout } = this.#turbo(part, ['--dry=json'], 'pipe')
    return status === 0 ? JSON.parse(stdout).tasks[0] : undefined
  }

  #forget(part: Part): void {
    rmSync(this.#folderOf(part), { recursive: true, force: true })
  }

  /** Turbo's configuration and cache for the part. */
  #folderOf({ name }: Part): string {
    return join(this.#root, 'node_modules/.cache/gomq-parts', name)
  }

  #turbo(part: Part, args: readonly string[], stdio: StdioOptions) {
    const file = join(this.#folderOf(part), 'turbo.json')
    const inputs = [
      '$TURBO_DEFAULT$',
      ...[...part.ignores, OUTPUT, '**/test/**/*.test.ts'].map((pattern) => `!${pattern}`),
    ]
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(
      file,
      JSON.stringify({
        envMode: 'loose',
        tasks: { [TASK]: { inputs, env: ['GOMQ_*', 'TEST_*', 'NODE_OPTIONS', 'TZ'] } },
      }),
    )
    return spawnSync(
      process.execPath,
      [TURBO, 'run', TASK, '--filter=//', `--root-turbo-json=${file}`, `--cache-dir=${dirname(file)}`, ...args],
      {
        cwd: this.#root,
        env: { ...this.#env, TEST_PART: part.name, TEST_PART_HASH: this.#hashOf(part) },
        stdio,
        encoding: 'utf8',
        maxBuffer: Number.POSITIVE_INFINITY,
      },
    )
  }

  /** What turbo's patterns cannot name: the runtime, and the part's own tests. The part `types` checks all tests. */
  #hashOf(part: Part): string {
    const hash = createHash('sha256').update(`${process.version} ${process.platform} ${process.arch}`)
    for (const path of testFilesOf(this.#root).sort())
      if (part.name === 'types' || (tierOf(path) === 'full' && partOf(path) === part))
        hash.update(path).update(readFileSync(join(this.#root, path)))
    return hash.digest('hex')
  }
}
