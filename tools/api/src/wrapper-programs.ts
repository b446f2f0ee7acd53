import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const STRICT = '--noEmit --strict --skipLibCheck --pretty false --module nodenext --target esnext --types node'

/** One line of a program that wraps the client. */
export interface WrapperLine {
  /** The declaration that it uses, such as `GomqClient.worker`. */
  readonly name: string
  readonly text: string
}

/** What became of the lines of one release. */
export interface WrapperOutcome {
  /** The lines that compile against the release. */
  readonly released: readonly WrapperLine[]
  /** Those of them that do not compile against today's client. */
  readonly broken: readonly WrapperLine[]
}

/**
 * Writes programs that use the client's types from the other side: they implement its methods, pass them on as
 * callbacks, and read its options. Then compiles each against its release, and against the built checkout.
 */
export function compileWrappers(releases: readonly string[]): Map<string, WrapperOutcome> {
  const cwd = mkdtempSync(join(tmpdir(), 'gomq-wrappers-'))
  try {
    mkdirSync(join(cwd, 'node_modules/@gomq'), { recursive: true })
    symlinkSync(join(root, 'node_modules/@types'), join(cwd, 'node_modules/@types'), 'junction')
    symlinkSync(join(root, 'packages/client'), join(cwd, 'node_modules/@gomq/client'), 'junction')
    const programs = releases.map((release) => {
      const folder = join(cwd, release)
      mkdirSync(folder)
      const input = readFileSync(join(root, 'e2e/releases', release, 'types.tgz'))
      execFileSync('tar', ['-xzf', '-'], { cwd: folder, input })
      const { names, lines } = programOf(join(folder, 'node_modules/@gomq/client/dist/node'))
      const text = [`import type { ${names.join(', ')} } from '@gomq/client'`, ...lines.map(({ text }) => text)]
      const files = [`${release}/program.mts`, `${release}.mts`] as const
      for (const file of files) writeFileSync(join(cwd, file), text.join(';\n'))
      return { release, lines, files }
    })
    const args = [join(root, 'node_modules/typescript/bin/tsc'), ...STRICT.split(' ')]
    const files = programs.flatMap((program) => program.files)
    const { stdout } = spawnSync(process.execPath, [...args, ...files], { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 })
    // With an error of syntax or of the options, the compiler checks no types.
    if (!stdout.includes('error TS2554')) throw new Error(`calls with too few arguments were accepted: ${stdout}`)
    const failed = new Set(stdout.match(/^\S+\.mts\(\d+/gm))
    return new Map(
      programs.map(({ release, lines, files: [then, now] }) => {
        const fails = (file: string, at: number) => failed.has(`${file}(${at + 2}`)
        const released = lines.filter((_, at) => !fails(then, at))
        return [release, { released, broken: lines.filter((_, at) => !fails(then, at) && fails(now, at)) }]
      }),
    )
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

/** The exported names of a release's client, and lines for their members. Many of the lines never compiled. */
function programOf(folder: string): { names: string[]; lines: WrapperLine[] } {
  const read = (file: string) =>
    readFileSync(join(folder, file), 'utf8').replace(/\/\*\*.*?\*\//gs, (doc) =>
      /@(internal|unstable)/.test(doc) ? '@' : '',
    )
  const lists = [...read('index.d.ts').matchAll(/\{(.*?)\}/gs)].map(([, list]) => list!.replace(/\w+ as |type /g, ''))
  const names = lists.join().match(/\w+/g)!
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const source = files.flatMap((file) => (/^(?!admin|otel).*\.d\.ts$/.test(file) ? read(file) : [])).join('\n')
  const lines: WrapperLine[] = []
  for (const [, kind, owner, head, body] of source.matchAll(
    /^export .*?(class|interface) (\w+)(.*)\{$([\s\S]*?)^\}/gm,
  )) {
    if (!names.includes(owner!)) continue
    const type = head!.startsWith('<S') ? `${owner}<S>` : owner!
    // One declaration a line: those of nested types are indented further.
    const declarations = body!
      .replace(/\n {4}(?=[ }])/g, '')
      .replace(/@\s+/g, '@')
      .split('\n')
    for (const member of new Set(declarations.map(nameOf))) {
      if (member === undefined) continue
      const flat = declarations.filter((each) => nameOf(each) === member).map((each) => each.trim())
      const texts = kind === 'class' ? usesOfMethod(type, member, flat) : usesOfField(type, member, flat[0]!)
      lines.push(...texts.map((text) => ({ name: `${owner}.${member}`, text })))
    }
  }
  const known = names.includes('StandardSchema') ? 'StandardSchema<string, number>' : 'never'
  return { names, lines: [{ name: '', text: `type S = ${known}; type T = unknown; type State = unknown` }, ...lines] }
}

/** Undefined for what is internal, and for getters and constructors. */
function nameOf(declaration: string): string | undefined {
  return /^ {4}(?:readonly )?(?!constructor)(\w+)[?:(<]/.exec(declaration)?.[1]
}

function usesOfMethod(type: string, name: string, signatures: readonly string[]): string[] {
  const picked = `Pick<${type}, '${name}'>`
  const parameters = `Parameters<${type}['${name}']>`
  return [
    `(own: { ${signatures.join(' ')} }): ${picked} => own`,
    ...['', 'a', 'a, b', 'a, b, c', 'a, b, c, d', 'a, b, c, d, e'].map(
      (list) => `(x: ${type}): ${picked} => ({ ${name}: (${list}) => x.${name}(${list}) })`,
    ),
    `(x: ${type}, ...given: ${parameters}) => x.${name}(...given)`,
    `(x: ${type}, saved: Promise<number | void>) => saved.then(x.${name}.bind(x))`,
    `(x: ${type}, list: ${parameters}[0][]) => list.forEach(x.${name}, x)`,
    // A wrapper takes its arguments' types from the method, and reads them as the release declared them.
    ...[0, 1, 2].map(
      (at) => `(given: ${parameters}[${at}]): Parameters<{ ${signatures.join(' ')} }['${name}']>[${at}] => given`,
    ),
  ]
}

function usesOfField(type: string, name: string, declaration: string): string[] {
  const [, optional, its] = /^(?:readonly )?\w+(\??): (.*);$/.exec(declaration) ?? []
  if (its === undefined) return []
  return [
    `(x: ${type}) => x.${name} satisfies (${its})${optional && ' | undefined'}`,
    `(value: ${its}): Pick<${type}, '${name}'> => ({ ${name}: value })`,
  ]
}
