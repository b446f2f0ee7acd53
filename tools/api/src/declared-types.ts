import { execFileSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { API, type Checker, type Symbol as Declared, type Project } from 'typescript/unstable/sync'
import { type Break, Comparison } from './comparison.js'
import { entryPointsOf, packagesOfCheckout, packagesOfRelease } from './entry-points.js'
import { ReachableMembers } from './reachable-members.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const stored = join(root, 'e2e/releases')

/** The declared types of the built checkout and of stored releases, in one run of the compiler. */
export class DeclaredTypes {
  readonly #directory = realpathSync(mkdtempSync(join(tmpdir(), 'gomq-types-')))
  readonly #today = entryPointsOf(packagesOfCheckout(root))
  readonly #released = new Map<string, Map<string, string>>()
  readonly #api: API
  readonly #project: Project
  readonly #checker: Checker

  /**
   * @param releases  oldest first
   * @param edit      changes a file as the compiler reads it, to plant a fault
   */
  constructor(releases: readonly string[], edit?: (path: string, text: string) => string) {
    for (const release of releases) {
      const cwd = join(this.#directory, release)
      mkdirSync(cwd)
      execFileSync('tar', ['-xzf', '-'], { cwd, input: readFileSync(join(stored, release, 'types.tgz')) })
      this.#released.set(release, entryPointsOf(packagesOfRelease(cwd)))
    }
    this.#linkLibraries()
    const config = join(this.#directory, 'tsconfig.json')
    const files = [this.#today, ...this.#released.values()].flatMap((entries) => [...entries.values()])
    // The CommonJS types in the package `gomq` import it by its name, which resolves only where it is installed.
    const paths = { gomq: [this.#today.get('gomq')] }
    const compilerOptions = { paths, types: ['node'], composite: false, noEmit: true }
    writeFileSync(config, JSON.stringify({ extends: join(root, 'tsconfig.base.json'), compilerOptions, files }))
    const readFile = (path: string) => (existsSync(path) ? edit?.(path, readFileSync(path, 'utf8')) : undefined)
    this.#api = new API({ cwd: this.#directory, ...(edit && { fs: { readFile } }) })
    this.#project = this.#api.updateSnapshot({ openProjects: [config] }).getProjects()[0]!
    this.#checker = remembering(this.#project.checker)
  }

  /**
   * What no longer holds of the types of a release.
   * @param only  an entry point; without it, all
   */
  breaksSince(release: string, isLeftOut: (name: string) => boolean, only?: string): Break[] {
    const comparison = new Comparison(this.#checker, isLeftOut)
    for (const [entry, file] of this.#released.get(release)!)
      if (only === undefined || entry === only)
        comparison.compareModules(entry, this.#moduleOf(file)!, this.#moduleOf(this.#today.get(entry)))
    return comparison.breaks
  }

  /** The exports that none of the releases has, by entry point. */
  newExports(): Record<string, string[]> {
    const namesOf = (file: string | undefined) =>
      file === undefined ? [] : this.#project.checker.getExportsOfModule(this.#moduleOf(file)!).map(({ name }) => name)
    const entries = [...this.#today].map(([entry, file]) => {
      const known = [...this.#released.values()].flatMap((entries) => namesOf(entries.get(entry)))
      return [
        entry,
        namesOf(file)
          .filter((name) => !known.includes(name))
          .sort(),
      ] as const
    })
    // `require` and the package `gomq` only repeat other entry points.
    return Object.fromEntries(entries.filter(([entry, names]) => entry.startsWith('@') && names.length > 0))
  }

  /**
   * The members that programs can reach only today, and only in the last release.
   * @param only  an entry point; without it, all
   */
  changedMembers(only?: string): { added: string[]; lost: string[] } {
    const modulesOf = (entries: Map<string, string>) =>
      [...entries]
        .filter(([entry]) => (only ? entry === only : entry.startsWith('@')))
        .map(([, file]) => this.#moduleOf(file)!)
    const released = new ReachableMembers(this.#checker, modulesOf([...this.#released.values()].at(-1)!))
    // A renamed type may lead to another.
    for (let oldNames = new Map<string, string>(); ; ) {
      const today = new ReachableMembers(this.#checker, modulesOf(this.#today), oldNames)
      const found = today.renamesSince(released)
      if (found.size === oldNames.size) return { added: onlyIn(today, released), lost: onlyIn(released, today) }
      oldNames = found
    }
  }

  close(): void {
    this.#api.close()
    rmSync(this.#directory, { recursive: true })
  }

  #moduleOf(file: string | undefined): Declared | undefined {
    if (file === undefined) return undefined
    const { program, checker } = this.#project
    const source = program.getSourceFile(file)
    if (source === undefined) throw new Error(`${file} is missing; run npm run build`)
    return checker.getSymbolAtLocation(source)
  }

  /** Lets the releases import today's libraries, so that both sides mean the same `Buffer` or `Tracer`. */
  #linkLibraries(): void {
    for (const folder of packagesOfCheckout(root)) {
      const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
      for (const name of ['@types/node', ...Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })]) {
        const [library, link] = [join(folder, 'node_modules', name), join(this.#directory, 'node_modules', name)]
        if (name.startsWith('@gomq/') || existsSync(link) || !existsSync(library)) continue
        mkdirSync(dirname(link), { recursive: true })
        symlinkSync(realpathSync(library), link, 'junction')
      }
    }
  }
}

function onlyIn(these: ReachableMembers, others: ReachableMembers): string[] {
  return [...these.names].filter((name) => !others.names.has(name)).sort()
}

/** Asks each question about types, symbols and signatures once, because each is a call to another process. */
function remembering(checker: Checker): Checker {
  const answers = new Map<string, unknown>()
  const keyOf = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(keyOf) : ((value as { id?: number }).id ?? value)
  return new Proxy(checker, {
    get:
      (_, name: keyof Checker) =>
      (...args: unknown[]) => {
        const key = name + JSON.stringify(keyOf(args))
        if (!answers.has(key)) answers.set(key, Reflect.apply(checker[name] as () => unknown, checker, args))
        return answers.get(key)
      },
  })
}
